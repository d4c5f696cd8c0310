/**
 * Remembers how recent the records were that trims have removed. A tail of patterns resumes by time, and would not know
 * otherwise that it has missed them. The times are only in memory, so the tail asks every replica.
 */
import { frameTimeMs, lruCache, rangeOfCounters, type Store } from '@mendlog/core';

type Trimmed = Pick<Store, 'readRange'>;

const PARTITIONS_MAX = 100_000;
const times = new WeakMap<Trimmed, ReturnType<typeof lruCache<string, number>>>();

/** Call it before the store is trimmed to the counter. */
export function noteTrim(store: Trimmed, partition: string, counter: number): void {
  try {
    const last = { ...rangeOfCounters({ from: 1, to: counter }), limit: 1, descending: true };
    for (const frame of store.readRange(partition, last, 1).frames)
      times.getOrInsertComputed(store, () => lruCache(PARTITIONS_MAX)).set(partition, frameTimeMs(frame));
  } catch {
    // A record that cannot be read must not hold up its removal.
  }
}

/** The time of the last record that was trimmed from the partition, or 0 if that is not known. */
export function trimmedMs(store: Trimmed, partition: string): number {
  return times.get(store)?.get(partition) ?? 0;
}
