/**
 * Finds how far a tombstone purge may raise a partition's fence, the counter at or below which replicas reject writes.
 * The limit is a "settled" head: the partition's highest counter as seen so long ago that no write at or below it can
 * still be in flight. Tracks one pending head per partition.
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

  /**
   * Returns the partition's pending head if it has settled, and makes `head` the next pending one. Otherwise returns
   * undefined, and records `head` only if none is pending. `nowMs` must be monotonic.
   */
  settled(partition: string, head: number, nowMs: number): number | undefined {
    const seen = this.#seen.get(partition);
    const isSettled = seen !== undefined && nowMs - seen.atMs >= this.#ageMs;
    if (seen === undefined || isSettled) this.#seen.set(partition, { head, atMs: nowMs });
    return isSettled ? seen.head : undefined;
  }

  /** Forgets the heads of all partitions except the given ones. */
  keep(partitions: ReadonlySet<string>): void {
    for (const partition of this.#seen.keys()) if (!partitions.has(partition)) this.#seen.delete(partition);
  }
}
