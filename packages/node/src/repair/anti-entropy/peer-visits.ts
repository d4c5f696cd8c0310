/**
 * Runs a job's comparisons ("visits") with one peer after another, without letting a slow or hung peer hold up the
 * others. A visit that takes longer than OVERDUE_MS continues in the background, however long it takes, while the job
 * moves on to its next peer. Until that visit ends, its peer is "occupied": no job begins another visit to it, which
 * also bounds the visits in flight.
 */

import type { Runtime } from '@mendlog/transport/runtime';
import { endsWithin } from '@mendlog/transport/timed-waits';

export interface Tour {
  readonly nodes: readonly string[];
  /** Compares with one node, and resolves to whether all nodes need another visit. A rejection makes run() reject. */
  readonly visit: (nodeId: string) => Promise<boolean>;
  /** Called, repeatedly, while only occupied nodes remain. */
  readonly onWaiting: (nodeIds: readonly string[]) => void;
}

const VISITS_MAX = 3;
const OVERDUE_MS = 1000;
/**
 * How often a waiting job checks for a free peer. This is less than OVERDUE_MS, so that it starts its visit before a
 * newer job can occupy the peer.
 */
const RECHECK_MS = 250;

export class PeerVisits {
  readonly #runtime: Runtime;
  /** The peer of each overdue visit. */
  readonly #overdue = new Map<Promise<void>, string>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  isOccupied(nodeId: string): boolean {
    return this.#overdue.values().some((occupied) => occupied === nodeId);
  }

  /**
   * Visits each node, up to VISITS_MAX times. Returns the nodes that still need a visit because other jobs occupy them.
   */
  async run({ nodes, visit, onWaiting }: Tour): Promise<string[]> {
    const due = new Set(nodes);
    const counts = new Map<string, number>();
    const running = new Map<string, Promise<void>>();
    const failures: unknown[] = [];
    for (;;) {
      if (failures.length > 0) throw failures[0];
      const next = [...due].find((nodeId) => !this.isOccupied(nodeId));
      if (next === undefined) {
        if (running.size === 0) return [...due];
        onWaiting([...new Set([...running.keys(), ...due])]);
        await this.#runtime.pause(RECHECK_MS);
        continue;
      }
      due.delete(next);
      counts.set(next, (counts.get(next) ?? 0) + 1);
      const visiting: Promise<void> = visit(next).then(
        (needsVisits) => {
          running.delete(next);
          this.#overdue.delete(visiting);
          if (needsVisits)
            for (const nodeId of nodes) if ((counts.get(nodeId) ?? 0) < VISITS_MAX) due.add(nodeId);
        },
        (thrown: unknown) => {
          running.delete(next);
          this.#overdue.delete(visiting);
          failures.push(thrown);
        },
      );
      running.set(next, visiting);
      await endsWithin(this.#runtime, OVERDUE_MS, visiting);
      if (running.has(next)) this.#overdue.set(visiting, next);
    }
  }
}
