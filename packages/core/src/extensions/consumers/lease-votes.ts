/**
 * A replica's votes on which coordinator may give a consumer a new owner.
 *
 * Nodes can disagree about who coordinates, for example while one restarts. Two coordinators could then both read that
 * a lease is free, and each give it to another process. So a coordinator first needs the votes of a majority.
 *
 * Invariant: for one stored state of a consumer, a replica votes for one coordinator only, until that vote expires.
 * Votes expire, and are not stored, because a coordinator may die before it has used them. At worst, that lets two
 * owners overlap, which repeats records and skips none.
 *
 * Example: A and B both read state 7, which has no owner. C votes for A, and so refuses B. A stores its owner as
 * state 8. When that owner has released the lease as state 9, C votes for B.
 */
import { LIMITS } from '../../common/limits.ts';
import { lruCache } from '../../common/lru-cache.ts';
import { CONSUMER_LEASE_MS } from './consumer-leases.ts';

export interface LeaseVoteRequest {
  /** The consumer's ID. */
  readonly consumer: string;
  /** The node that wants to store a new owner. */
  readonly coordinator: string;
  /** The counter of the stored state that this node has read, or 0 if the consumer does not exist. */
  readonly counter: number;
  /** The duration of the stored owner's lease. Set only if the node wants to replace that owner. */
  readonly leaseMs?: number | undefined;
}

/** `no` if the replica has voted for another coordinator, and `veto` if it knows that the owner is alive. */
export type LeaseVote = 'yes' | 'no' | 'veto';

export class LeaseVotes {
  readonly #cast = lruCache<string, LeaseVoteRequest & { readonly untilMs: number }>(LIMITS.consumersMax);

  /** Returns whether this replica votes for the coordinator. */
  vote(request: LeaseVoteRequest, nowMs: number): boolean {
    const last = this.#cast.get(request.consumer);
    // A repeated request does not prolong a vote, or a tie between two coordinators would last for ever.
    if (last !== undefined && nowMs < last.untilMs && request.counter <= last.counter)
      return last.coordinator === request.coordinator;
    this.#cast.set(request.consumer, { ...request, untilMs: nowMs + CONSUMER_LEASE_MS });
    return true;
  }
}
