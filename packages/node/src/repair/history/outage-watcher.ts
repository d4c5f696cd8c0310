/** Records when peers are down, and whether they restarted or were only unreachable. */
import type { Peers } from '../../peers/peer-heartbeats.ts';
import type { HealingRecorder } from './healing-recorder.ts';

/** How long after this node's start a peer that has not been seen yet is recorded as down. Nodes start in any order. */
const START_GRACE_MS = 30_000;
/** The same for a peer that has hints waiting. Until then, this node may not have connected to it although it is up. */
const CONNECT_GRACE_MS = 5000;

export interface OutageParts {
  readonly peers: Peers;
  readonly recorder: HealingRecorder;
  readonly recovery: { readonly isInSync: boolean };
  readonly hints: { readonly counts: { pendingFor(nodeId: string): number } };
}

export class OutageWatcher {
  readonly #parts: OutageParts;
  readonly #uptimeMs: () => number;
  /** The peers that should be up from the start. A new cluster has none. */
  readonly #expected: readonly string[];
  /** The last process ID reported by each peer that has been up. A different one means that the peer restarted. */
  readonly #processes = new Map<string, string | undefined>();
  readonly #down = new Set<string>();

  constructor(parts: OutageParts) {
    const { peers, recorder, recovery } = parts;
    this.#parts = parts;
    this.#uptimeMs = recorder.stopwatch();
    this.#expected = recovery.isInSync ? peers.nodeIds : [];
    peers.onHeartbeat((node, { process }) => {
      if (!peers.isAlive(node)) return;
      this.#end(node, process === this.#processes.get(node) ? 'unreachable' : undefined);
      this.#processes.set(node, process);
    });
  }

  observe(): void {
    const { peers, recorder, hints } = this.#parts;
    const isMember = peers.view.standing === 'member';
    for (const node of [...this.#down, ...this.#processes.keys()]) {
      if (peers.nodeIds.includes(node)) continue;
      this.#end(node, 'removed');
      this.#processes.delete(node);
    }
    for (const node of isMember ? peers.nodeIds : []) {
      if (peers.isAlive(node)) continue;
      const wasUp = this.#processes.has(node);
      const isMissed =
        this.#uptimeMs() > (hints.counts.pendingFor(node) > 0 ? CONNECT_GRACE_MS : START_GRACE_MS);
      if (!wasUp && !(this.#expected.includes(node) && isMissed)) continue;
      this.#down.add(node);
      recorder.state(true, {
        kind: 'node-down',
        node,
        ...(!wasUp && { startMs: recorder.nowMs - this.#uptimeMs(), isPartial: true }),
      });
    }
  }

  #end(node: string, reason: string | undefined): void {
    if (this.#down.delete(node)) this.#parts.recorder.state(false, { kind: 'node-down', node, reason });
  }
}
