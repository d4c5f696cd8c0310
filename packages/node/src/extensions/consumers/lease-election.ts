/** Collects the votes that a coordinator needs to give a consumer a new owner (see lease-votes.ts in core). */

import {
  CONSUMERS_PARTITION,
  type ConsumerLeases,
  type LeaseVote,
  type LeaseVoteRequest,
  LeaseVotes,
} from '@mendlog/core/extensions';
import { majorityOf } from '@mendlog/core/quorum';
import type { Uses } from '../../replica/extension-host.ts';
import type { ConsumerPeers } from './peer-calls.ts';

interface ElectionParts extends Uses<'runtime' | 'placement'> {
  readonly peers: ConsumerPeers;
  readonly leases: ConsumerLeases;
}

const TIMEOUT_MS = 2000;

export class LeaseElection {
  readonly #parts: ElectionParts;
  readonly #votes = new LeaseVotes();

  constructor(parts: ElectionParts) {
    this.#parts = parts;
  }

  /** Returns this replica's vote, which is a veto if the owner to be replaced is still renewing its lease here. */
  vote(request: LeaseVoteRequest): LeaseVote {
    const { runtime, leases } = this.#parts;
    const { consumer, leaseMs } = request;
    // @mutation renewal-elsewhere-ignored
    if (leaseMs !== undefined && leases.isRenewed(consumer, runtime.now(), leaseMs)) return 'veto';
    return this.#votes.vote(request, runtime.now()) ? 'yes' : 'no';
  }

  /**
   * Resolves to whether this node may store a new owner, which needs the votes of a majority. To replace an owner, it
   * also waits for a veto from every responsive replica, because only one of them sees the owner's renewals.
   */
  isWon(wanted: Omit<LeaseVoteRequest, 'coordinator'>): Promise<boolean> {
    const { peers, placement } = this.#parts;
    const replicas = placement.replicaSet(CONSUMERS_PARTITION);
    const isFree = wanted.leaseMs === undefined;
    let needed = majorityOf(replicas);
    return new Promise((resolve) => {
      const votes = peers.worthWaitingFor(replicas).map(async (node) => {
        const vote = await this.#ask(node, { ...wanted, coordinator: peers.self });
        if (vote === 'veto') resolve(false);
        if (vote === 'yes') needed--;
        if (isFree && needed <= 0) resolve(true);
      });
      void Promise.allSettled(votes).then(() => resolve(needed <= 0));
    });
  }

  #ask(node: string, request: LeaseVoteRequest): LeaseVote | Promise<LeaseVote> {
    const { peers } = this.#parts;
    if (node === peers.self) return this.vote(request);
    return peers.connectionTo(node).call.peer.leaseVote.mutate(request, { timeoutMs: TIMEOUT_MS });
  }
}
