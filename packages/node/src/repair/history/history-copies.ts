/**
 * Sends this node's changed healing history entries to the next two live nodes, so that they survive its outage or the
 * loss of its disk. A node that has restarted may have lost its own entries, so it gets the copies back.
 */
import { HISTORY_ENTRIES_MAX, type HistoryEntry } from '@mendlog/core/repair';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { HealingRecorder } from './healing-recorder.ts';

const COPIES = 2;
const TIMEOUT_MS = 1000;
/** The entries sent in one call. A slow link could never carry a whole history within the timeout. */
const PAGE_ENTRIES = 64;

/** What one process of a peer has received. */
interface Received {
  readonly process: string | undefined;
  /** The peer's own entries that it has yet to get back. */
  owed?: HistoryEntry[];
  /** The revisions of this node's entries that the peer has, by entry ID. */
  revisions: ReadonlyMap<string, number>;
}

export class HistoryCopies {
  readonly #peers: Peers;
  readonly #recorder: HealingRecorder;
  readonly #received = new Map<string, Received>();

  constructor(peers: Peers, recorder: HealingRecorder) {
    this.#peers = peers;
    this.#recorder = recorder;
    peers.onHeartbeat((nodeId, { process }) => {
      const known = this.#received.get(nodeId);
      if (known === undefined || known.process !== process)
        this.#received.set(nodeId, { process, revisions: new Map() });
    });
  }

  /** Sends new entries to the peers. Never rejects. What fails or exceeds a page is sent by the next call. */
  async send(): Promise<void> {
    const { nodeIds, self } = this.#peers;
    for (const nodeId of this.#received.keys()) if (!nodeIds.includes(nodeId)) this.#received.delete(nodeId);
    const at = nodeIds.indexOf(self);
    const able = [...nodeIds.slice(at + 1), ...nodeIds.slice(0, at)].filter((nodeId) =>
      this.#peers.canStore(nodeId),
    );
    await Promise.allSettled([
      ...able.slice(0, COPIES).map((nodeId) => this.#copyTo(nodeId)),
      ...able.map((nodeId) => this.#handBackTo(nodeId)),
    ]);
  }

  async #copyTo(nodeId: string): Promise<void> {
    const received = this.#received.get(nodeId);
    if (received === undefined) return;
    const own = this.#observedBy(this.#peers.self);
    const due = own.filter(({ id, revision }) => received.revisions.get(id) !== revision);
    const left = new Set(await this.#sendPage(nodeId, due));
    received.revisions = new Map(
      own.filter((entry) => !left.has(entry)).map(({ id, revision }) => [id, revision]),
    );
  }

  async #handBackTo(nodeId: string): Promise<void> {
    const received = this.#received.get(nodeId);
    if (received === undefined) return;
    // @mutation history-not-handed-back
    received.owed = await this.#sendPage(nodeId, received.owed ?? this.#observedBy(nodeId));
  }

  #observedBy(nodeId: string): HistoryEntry[] {
    const { log, nowMs } = this.#recorder;
    return log
      .entries(nowMs)
      .filter(({ observer }) => observer === nodeId)
      .slice(-HISTORY_ENTRIES_MAX);
  }

  /** Sends one page with the newest of the due entries, and resolves to those that remain. */
  async #sendPage(nodeId: string, due: readonly HistoryEntry[]): Promise<HistoryEntry[]> {
    if (due.length === 0) return [];
    const entries = due.slice(-PAGE_ENTRIES);
    await this.#peers
      .connectionTo(nodeId)
      .call.peer.copyEntries.mutate({ entries }, { timeoutMs: TIMEOUT_MS, lane: 'bulk' });
    return due.slice(0, -PAGE_ENTRIES);
  }
}
