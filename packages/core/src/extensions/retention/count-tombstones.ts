/**
 * Finds a partition's tombstones. Retention does not count them toward its limits, and a purge need only reach the last
 * one.
 */
import { LIMITS } from '../../common/limits.ts';
import type { Store, TombstoneTotals } from '../../ports/store.ts';
import {
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  VERSION_HIGHEST,
  type Version,
} from '../../record/versions-and-ids.ts';

/** Counts a partition's tombstones, yielding after each page so that other work can run. */
export function* countTombstones(
  store: Pick<Store, 'tombstones' | 'purgedTo'>,
  partition: string,
  above: number = store.purgedTo(partition),
): Generator<void, { records: number; bytes: number }> {
  const total = { records: 0, bytes: 0 };
  let from: Version | undefined = { counter: above + 1, origin: ORIGIN_LOWEST };
  while (from !== undefined) {
    const range = { from, to: VERSION_HIGHEST, limit: LIMITS.batchRecordsMax };
    const { records, bytes, next } = store.tombstones(partition, range);
    total.records += records;
    total.bytes += bytes;
    from = next;
    // Do not yield after the last page: the caller needs a count that is current.
    if (from !== undefined) yield;
  }
  return total;
}

/** Returns the counter of the last tombstone up to `upTo`, or 0 if there is none. Yields after each page. */
export function* lastTombstone(
  store: Pick<Store, 'tombstones' | 'purgedTo'>,
  partition: string,
  upTo: number,
): Generator<void, number> {
  const pageOf = (from: Version, to: number): TombstoneTotals =>
    store.tombstones(partition, {
      from,
      to: { counter: to, origin: ORIGIN_HIGHEST },
      limit: LIMITS.batchRecordsMax,
    });
  // The counters of the last page that has a tombstone.
  let [low, high] = [0, 0];
  let from: Version | undefined = { counter: store.purgedTo(partition) + 1, origin: ORIGIN_LOWEST };
  while (from !== undefined && from.counter <= upTo) {
    const { records, next } = pageOf(from, upTo);
    if (records > 0) [low, high] = [from.counter, next?.counter ?? upTo];
    from = next;
    if (from !== undefined) yield;
  }
  while (low < high) {
    const middle = high - Math.floor((high - low) / 2);
    if (pageOf({ counter: middle, origin: ORIGIN_LOWEST }, high).records > 0) low = middle;
    else high = middle - 1;
  }
  return low;
}
