/**
 * Applies a trim watermark to this replica, and remembers how recent the removed records were. A tail of patterns resumes
 * by time, and would not know otherwise that it has missed them. The times are only in memory, so it asks every replica.
 */
import { frameTimeMs, LIMITS, lruCache, rangeOfCounters, type Store } from '@mendlog/core';

type Trimmed = Pick<Store, 'head' | 'trim' | 'readRange'>;

const PARTITIONS_MAX = 100_000;
/** Kept here and not in the stores, so that custom engines have them too. */
const times = new WeakMap<Trimmed, ReturnType<typeof lruCache<string, number>>>();

/**
 * Trims a partition up to `counter`. It does so in steps, because a store limits how far a trim may exceed its highest
 * counter, and a replica can be far behind.
 */
export async function adoptTrim(
  store: Trimmed,
  { partition, counter, retried }: { partition: string; counter: number; retried?: Uint8Array | undefined },
): Promise<void> {
  noteTrim(store, partition, counter);
  for (
    let step = store.head(partition) + LIMITS.counterJumpMax;
    step < counter;
    step += LIMITS.counterJumpMax
  )
    await store.trim(partition, step);
  await store.trim(partition, counter, retried);
}

/** The time of the last record that was trimmed from the partition, or 0 if that is not known. */
export function trimmedMs(store: Trimmed, partition: string): number {
  return times.get(store)?.get(partition) ?? 0;
}

function noteTrim(store: Trimmed, partition: string, counter: number): void {
  try {
    const last = { ...rangeOfCounters({ from: 1, to: counter }), limit: 1, descending: true };
    for (const frame of store.readRange(partition, last, 1).frames)
      times.getOrInsertComputed(store, () => lruCache(PARTITIONS_MAX)).set(partition, frameTimeMs(frame));
  } catch {
    // A record that cannot be read must not hold up its removal.
  }
}
