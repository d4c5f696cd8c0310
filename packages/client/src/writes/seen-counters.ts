/**
 * The highest counter that this client has read or written in each partition. Its next write must get a higher
 * one. Beyond PARTITIONS_MAX the least recently updated partitions are evicted, and only real-time order is
 * guaranteed for them.
 */

const PARTITIONS_MAX = 65_536;

export class SeenCounters {
  readonly #counters = new Map<string, number>();
  #last: string | undefined;

  note(partition: string, counter: number): void {
    const seen = this.#counters.get(partition);
    if (seen !== undefined && seen >= counter) return;
    // Reinsert the partition to keep the map in order of last update.
    if (partition !== this.#last) this.#counters.delete(partition);
    this.#last = partition;
    this.#counters.set(partition, counter);
    if (this.#counters.size <= PARTITIONS_MAX) return;
    for (const oldest of this.#counters.keys()) {
      this.#counters.delete(oldest);
      return;
    }
  }

  of(partition: string): number {
    return this.#counters.get(partition) ?? 0;
  }
}
