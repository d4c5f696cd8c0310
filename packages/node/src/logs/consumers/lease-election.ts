/** Collects the votes that a coordinator needs to give a consumer a new owner (see lease-votes.ts in core). */
import { CONSUMERS_PARTITION, type LeaseVoteRequest, LeaseVotes } from '@mendlog/core/logs';
import { majorityOf } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from '../../peers/peers.js';
import type { Placement } from '../../peers/placement.js';

interface ElectionParts {
  readonly runtime: Runtime;
  readonly peers: Peers;
  readonly placement: Placement;
}

export class LeaseElection {
  readonly #parts: ElectionParts;
  readonly #votes = new LeaseVotes();

  constructor(parts: ElectionParts) {
    this.#parts = parts;
  }

  /** Returns this replica's vote. */
  vote(request: LeaseVoteRequest): boolean {
    return this.#votes.vote(request, this.#parts.runtime.now());
  }

  /**
   * Resolves to true as soon as a majority of the replicas has voted for this node, and to false if that fails. A
   * replica that does not respond counts as a refusal.
   */
  isWon(consumer: string, counter: number): Promise<boolean> {
    const { peers, placement } = this.#parts;
    const replicas = placement.replicaSet(CONSUMERS_PARTITION);
    let needed = majorityOf(replicas);
    return new Promise((resolve) => {
      const votes = peers.worthWaitingFor(replicas).map(async (node) => {
        const isFor = await this.#ask(node, { consumer, coordinator: peers.self, counter });
        if (isFor && --needed === 0) resolve(true);
      });
      void Promise.allSettled(votes).then(() => resolve(false));
    });
  }

  #ask(node: string, request: LeaseVoteRequest): boolean | Promise<boolean> {
    const { peers } = this.#parts;
    if (node === peers.self) return this.vote(request);
    // A node of an earlier release does not vote, and must not hold up consumers during an upgrade.
    if (!peers.features.has(node, 'hasLeaseVotes')) return true;
    return peers.connectionTo(node).call.peer.leaseVote.mutate(request);
  }
}
