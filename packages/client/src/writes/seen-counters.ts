/**
 * The highest counter that this client has read or written in each partition. Its next write must get a higher
 * one. Beyond PARTITIONS_MAX the least recently updated partitions are evicted, and only real-time order is
 * guaranteed for them.
 */
import { lruCache } from '@mendlog/core';

const PARTITIONS_MAX = 65_536;

export class SeenCounters {
  readonly #counters = lruCache<string, number>(PARTITIONS_MAX);

  note(partition: string, counter: number): void {
    if (counter > this.of(partition)) this.#counters.set(partition, counter);
  }

  of(partition: string): number {
    return this.#counters.peek(partition) ?? 0;
  }
}
