/**
 * Tracks how long a write at ANY may have been waiting in some node's hints. Until it is handed off, no replica knows
 * of it.
 */
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from '../../peers/peers.js';
import type { HintedHandoff } from './hinted-handoff.js';

export interface HandoffLagOptions {
  readonly runtime: Runtime;
  readonly peers: Pick<Peers, 'self' | 'nodeIds' | 'onHeartbeat'>;
  readonly hints: Pick<HintedHandoff, 'hasPayloads'>;
}

export class HandoffLag {
  readonly #options: HandoffLagOptions;
  /** When each node was last known to hold no such write, on the monotonic clock. */
  readonly #emptyMs = new Map<string, number>();

  constructor(options: HandoffLagOptions) {
    this.#options = options;
    options.peers.onHeartbeat((nodeId, { hasPayloads }, sentMs) => {
      if (hasPayloads !== true) this.#emptyMs.set(nodeId, sentMs);
    });
  }

  /**
   * How long ago a write may have been made that is still only in a hint. It grows while a member is down. Undefined
   * if one has not been seen without such writes since the start.
   */
  currentMs(): number | undefined {
    const { runtime, peers, hints } = this.#options;
    const nowMs = runtime.now();
    if (!hints.hasPayloads) this.#emptyMs.set(peers.self, nowMs);
    const emptyMs = Math.min(...peers.nodeIds.map((nodeId) => this.#emptyMs.get(nodeId) ?? Number.NaN));
    return Number.isFinite(emptyMs) ? nowMs - emptyMs : undefined;
  }
}
