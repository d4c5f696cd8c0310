/**
 * Tracks how long a write at consistency ANY may have been waiting in some node's hints. Until such a write is handed
 * off, no replica knows of it.
 */
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { HintedHandoff } from './hinted-handoff.ts';

export interface HandoffLagOptions {
  readonly runtime: Runtime;
  readonly peers: Pick<Peers, 'self' | 'nodeIds' | 'onHeartbeat'>;
  readonly hints: Pick<HintedHandoff, 'counts'>;
}

export class HandoffLag {
  readonly #options: HandoffLagOptions;
  /** When each node was last known to hold no hint that carries records, on the monotonic clock. */
  readonly #emptyMs = new Map<string, number>();

  constructor(options: HandoffLagOptions) {
    this.#options = options;
    options.peers.onHeartbeat((nodeId, { hasPayloads }, sentMs) => {
      if (hasPayloads !== true) this.#emptyMs.set(nodeId, sentMs);
    });
  }

  /**
   * Returns an upper bound on the age of any write that exists only in a hint. The bound grows while a member is down.
   * Undefined if some member has not been seen without such hints since this process started.
   */
  currentMs(): number | undefined {
    const { runtime, peers, hints } = this.#options;
    const nowMs = runtime.now();
    if (!hints.counts.hasPayloads) this.#emptyMs.set(peers.self, nowMs);
    const emptyMs = Math.min(...peers.nodeIds.map((nodeId) => this.#emptyMs.get(nodeId) ?? Number.NaN));
    return Number.isFinite(emptyMs) ? nowMs - emptyMs : undefined;
  }
}
