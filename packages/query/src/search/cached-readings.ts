/** Keeps how each partition is read, for a filter that runs on new records as they arrive. */
import { lruCache } from '@mendlog/core';
import { type Reading, type ReadingOptions, readingOf } from './reading.ts';

/** How long a partition's `timeZone` and `logFormat` are cached, and so how soon a change takes effect. */
const TTL_MS = 10_000;
const PARTITIONS_MAX = 1024;

export function cachedReadings(
  now: () => number,
  load: (partition: string) => Promise<ReadingOptions | undefined>,
): (partition: string) => Promise<Reading> {
  const readings = lruCache<string, { readonly reading: Reading; readonly untilMs: number }>(PARTITIONS_MAX);
  return async (partition) => {
    const known = readings.get(partition);
    if (known !== undefined && now() < known.untilMs) return known.reading;
    // A tail keeps working without a quorum, but `load` may not, so fall back to the cached or default settings.
    const reading = await load(partition).then(readingOf, () => known?.reading ?? readingOf());
    readings.set(partition, { reading, untilMs: now() + TTL_MS });
    return reading;
  };
}
