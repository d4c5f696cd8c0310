/**
 * Finds how far a fence can be raised: to a head seen so long ago that no write at or below it can still be
 * in flight. Tracks one pending head per partition.
 */
interface SeenHead {
  readonly head: number;
  readonly atMs: number;
}

export class SettledHeads {
  readonly #ageMs: number;
  #seen = new Map<string, SeenHead>();

  /** A head is settled `ageMs` after it was seen. */
  constructor(ageMs: number) {
    this.#ageMs = ageMs;
  }

  /** Records a head. Returns the pending head, once, when it has settled. `nowMs` must be monotonic. */
  settled(partition: string, head: number, nowMs: number): number | undefined {
    const seen = this.#seen.get(partition);
    const isSettled = seen !== undefined && nowMs - seen.atMs >= this.#ageMs;
    if (seen === undefined || isSettled) this.#seen.set(partition, { head, atMs: nowMs });
    return isSettled ? seen.head : undefined;
  }

  /** Forgets all other partitions. */
  keep(partitions: ReadonlySet<string>): void {
    for (const partition of this.#seen.keys()) if (!partitions.has(partition)) this.#seen.delete(partition);
  }
}
