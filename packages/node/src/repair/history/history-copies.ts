/** Sends this node's changed entries to the next two live nodes, so that they outlast its outage or its disk. */
import { HISTORY_ENTRIES_MAX } from '@mendlog/core/repair';
import type { Peers } from '../../peers/peers.js';
import type { HealingRecorder } from './healing-recorder.js';

const COPIES = 2;
const TIMEOUT_MS = 1000;

export class HistoryCopies {
  readonly #peers: Peers;
  readonly #recorder: HealingRecorder;
  /** The revision up to which each peer has the entries. */
  readonly #sent = new Map<string, number>();

  constructor(peers: Peers, recorder: HealingRecorder) {
    this.#peers = peers;
    this.#recorder = recorder;
    // It may have lost them.
    peers.onAlive((nodeId) => this.#sent.delete(nodeId));
  }

  /** Never rejects. What fails is sent by the next call. */
  async send(): Promise<void> {
    const { nodeIds, self, features } = this.#peers;
    const at = nodeIds.indexOf(self);
    const holders = [...nodeIds.slice(at + 1), ...nodeIds.slice(0, at)]
      .filter((nodeId) => this.#peers.canStore(nodeId) && features.has(nodeId, 'hasHistory'))
      .slice(0, COPIES);
    await Promise.allSettled(holders.map((nodeId) => this.#sendTo(nodeId)));
  }

  async #sendTo(nodeId: string): Promise<void> {
    const { log, nowMs } = this.#recorder;
    const [sent, revision] = [this.#sent.get(nodeId) ?? 0, log.revision];
    if (sent === revision) return;
    const entries = log
      .entries(nowMs)
      .filter((entry) => entry.observer === this.#peers.self && entry.revision > sent)
      .slice(-HISTORY_ENTRIES_MAX);
    if (entries.length > 0)
      await this.#peers
        .connectionTo(nodeId)
        .call.peer.copyEntries.mutate({ entries }, { timeoutMs: TIMEOUT_MS, lane: 'bulk' });
    this.#sent.set(nodeId, revision);
  }
}
