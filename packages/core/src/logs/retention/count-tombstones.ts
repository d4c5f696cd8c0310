/** Tombstone totals, which retention does not count toward its limits. */
import { LIMITS } from '../../common/limits.js';
import type { Store } from '../../ports/store.js';
import { ORIGIN_LOWEST, VERSION_HIGHEST, type Version } from '../../record/version.js';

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
    // No pause after the last piece: the caller needs a count that is current.
    if (from !== undefined) yield;
  }
  return total;
}
