/**
 * Tracks the keys whose put or delete has an unknown outcome, with the highest counter that those writes can have. The
 * client's next write of such a key must exceed that counter, so that the abandoned write cannot override it.
 */
import type { SeenCounters } from './seen-counters.ts';
import type { WriteRun } from './write-run.ts';

/**
 * The maximum number of tracked keys. Beyond it, the keys are forgotten, and the next write to each of their partitions
 * must exceed the abandoned counters, whatever its key.
 */
export const ABANDONED_KEYS_MAX = 16_384;

export class AbandonedKeys {
  readonly #seen: SeenCounters;
  readonly #partitions = new Map<string, { counterMax: number; readonly keys: Set<string> }>();
  #keys = 0;

  constructor(seen: SeenCounters) {
    this.#seen = seen;
  }

  add(run: WriteRun, counterMax: number): void {
    if (!run.hasPutKeys) return;
    const abandoned = this.#partitions.getOrInsertComputed(run.partition, () => ({
      counterMax,
      keys: new Set<string>(),
    }));
    abandoned.counterMax = Math.max(abandoned.counterMax, counterMax);
    const { size } = abandoned.keys;
    for (const key of run.exposedKeys()) abandoned.keys.add(key);
    this.#keys += abandoned.keys.size - size;
    if (this.#keys <= ABANDONED_KEYS_MAX) return;
    for (const [partition, { counterMax: floor }] of this.#partitions) this.#seen.note(partition, floor);
    this.#partitions.clear();
    this.#keys = 0;
  }

  /** The counter that a group of writes must exceed. */
  floorFor(partition: string, runs: readonly WriteRun[]): number {
    const seen = this.#seen.of(partition);
    const abandoned = this.#partitions.get(partition);
    if (abandoned === undefined) return seen;
    const { counterMax, keys } = abandoned;
    if (counterMax <= seen) {
      this.#partitions.delete(partition);
      this.#keys -= keys.size;
      return seen;
    }
    // @mutation abandoned-put-forgotten
    return runs.some((run) => run.putKeys().some((key) => keys.has(key))) ? counterMax : seen;
  }
}
