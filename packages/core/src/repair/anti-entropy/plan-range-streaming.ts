/**
 * Range streaming, for counter ranges in which a replica lacks many records, as after a disk loss. The
 * records are requested page by page, because identifying them first would cost more than it saves.
 */

import { LIMITS } from '../../common/limits.ts';
import { allRows, type IndexRange, joinedRanges, rowSpan } from '../../digest/layout.ts';
import type { Store } from '../../ports/store.ts';
import { rangeOfCounters, versionsOfEntries } from '../../protocol/listing.ts';
import { type PackedGroup, packItems } from '../../protocol/packed.ts';
import { PAGE_BYTES_MAX } from '../../quorum/range-reads/serve-range-request.ts';
import { frameVersion } from '../../record/record.ts';
import { recordsOfRows } from './rows-of-records.ts';

/** The level of the digest rows that are compared to find missing ranges: one above the segments. */
const LEVEL = 1;
export const RANGE_ROWS = { level: LEVEL, ranges: [allRows(LEVEL)] } as const;

/**
 * Returns the counter ranges in which this replica lacks enough records for streaming to pay off, in ascending order.
 * `here` and `there` are the local and the peer's digest rows for RANGE_ROWS.
 */
export function missingRanges(here: Uint8Array, there: Uint8Array): IndexRange[] {
  const recordsHere = recordsOfRows(here);
  const missing = [...recordsOfRows(there)]
    .filter(([index, records]) => {
      const held = recordsHere.get(index) ?? 0;
      return (2 * held <= records ? records : records - held) >= LIMITS.streamedRecordsMin;
    })
    .map(([index]) => index);
  const span = rowSpan(LEVEL);
  return joinedRanges(missing, (index) => ({ from: index * span, to: (index + 1) * span - 1 }));
}

/**
 * Returns the gap at the start of a range, that is, the counters before the replica's first record in it, and the
 * counter from which to look for the next gap. A gap that ends at a record and is shorter than a segment is reported as
 * undefined, because a session finds so few records with fewer round trips.
 */
export function firstGap(
  store: Pick<Store, 'list'>,
  partition: string,
  range: IndexRange,
): { readonly gap: IndexRange | undefined; readonly next: number } {
  const [held] = versionsOfEntries([store.list(partition, { ...rangeOfCounters(range), limit: 1 }).entries]);
  if (held === undefined) return { gap: range, next: range.to + 1 };
  const span = rowSpan(0);
  return {
    gap: held.counter - range.from >= span ? { from: range.from, to: held.counter - 1 } : undefined,
    next: (Math.floor(held.counter / span) + 1) * span,
  };
}

export interface StreamedPage {
  readonly records: PackedGroup;
  /** The sender's purge watermark when it read the page. */
  readonly purgedTo: number;
  /** The counter to resume from; undefined at the end of the range. */
  readonly next: number | undefined;
}

/**
 * Reads the first page of records in a counter range. The page ends on a counter boundary, so records arrive in order
 * and only once.
 */
export function streamedPage(
  store: Pick<Store, 'readRange' | 'purgedTo'>,
  partition: string,
  counters: IndexRange & { readonly bytesMax?: number | undefined },
): StreamedPage {
  const range = { ...rangeOfCounters(counters), limit: LIMITS.fillPageRecords };
  const { frames, truncated } = store.readRange(partition, range, counters.bytesMax ?? PAGE_BYTES_MAX);
  const purgedTo = store.purgedTo(partition);
  const last = frames.at(-1);
  if (!truncated || last === undefined)
    return { records: packItems(partition, frames), purgedTo, next: undefined };
  // Records beyond this page may share its last counter, so leave that counter to the next page. If one counter alone
  // overflows a page, skip the rest of its records: a session will find them.
  const reached = frameVersion(last).counter;
  const before = frames.filter((frame) => frameVersion(frame).counter < reached);
  const isCut = before.length > 0;
  const next = isCut ? reached : reached + 1;
  return {
    records: packItems(partition, isCut ? before : frames),
    purgedTo,
    next: next <= counters.to ? next : undefined,
  };
}
