/**
 * Range streaming, for counter ranges in which a replica lacks many records, as after a disk loss. The
 * records are requested page by page, because identifying them first would cost more than it saves.
 */

import { LIMITS } from '../../common/limits.js';
import { allRows, type IndexRange, joinedRanges, rowSpan } from '../../digest/layout.js';
import type { Store } from '../../ports/store.js';
import { rangeOfCounters, versionsOfEntries } from '../../protocol/listing.js';
import { type PackedGroup, packItems } from '../../protocol/packed.js';
import { PAGE_BYTES_MAX } from '../../quorum/range-reads/serve-range-request.js';
import { frameVersion } from '../../record/record.js';
import { recordsOfRows } from './rows-of-records.js';

/** Rows of this level are compared. */
const LEVEL = 1;
export const RANGE_ROWS = { level: LEVEL, ranges: [allRows(LEVEL)] } as const;

/** The ascending counter ranges whose gaps to stream, given both replicas' indexed rows for RANGE_ROWS. */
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
 * The counters at the start of a range of which the replica holds no record, and where to look next. There is no gap if
 * it would be shorter than a segment: a session finds such records with fewer round trips.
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

/** The first page of a range. It ends on a counter boundary, so records arrive in order and only once. */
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
  // More records may share the last counter. A counter that overflows a page is left to a session.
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
