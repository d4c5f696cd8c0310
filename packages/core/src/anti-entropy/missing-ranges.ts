/**
 * Stretches of counters of which one side lacks most that the other holds, as after the loss of a disk. There the records
 * themselves are asked for, page after page: to name each of them first would cost more than it spares.
 */
import { PAGE_BYTES_MAX } from '../coordination/serve-range-request.js';
import { allRows, type IndexRange, joinedRanges, rowSpan } from '../digest/layout.js';
import { LIMITS } from '../limits.js';
import type { Store } from '../ports/store.js';
import { rangeOfCounters } from '../protocol/listing.js';
import { type PackedGroup, packItems } from '../protocol/packed.js';
import { frameVersion } from '../record.js';
import { recordsOfRows } from './rows-of-records.js';

/** Rows of this level are compared. */
const LEVEL = 1;
export const RANGE_ROWS = { level: LEVEL, ranges: [allRows(LEVEL)] } as const;

/** Fewer are brought by a session as fast. */
const RECORDS_MIN = 1000;

/** Counters, ascending, by both sides' indexed rows of RANGE_ROWS. */
export function missingRanges(here: Uint8Array, there: Uint8Array): IndexRange[] {
  const recordsHere = recordsOfRows(here);
  const missing = [...recordsOfRows(there)]
    .filter(([index, records]) => records >= RECORDS_MIN && 2 * (recordsHere.get(index) ?? 0) <= records)
    .map(([index]) => index);
  const span = rowSpan(LEVEL);
  return joinedRanges(missing, (index) => ({ from: index * span, to: (index + 1) * span - 1 }));
}

export interface StreamedPage {
  readonly records: PackedGroup;
  /** Of whom it is, when it was read. */
  readonly purgedTo: number;
  /** The counter to go on with; undefined where this is all. */
  readonly next: number | undefined;
}

/** The first records of a stretch, all of each counter: what comes in order and once is stored fastest. */
export function streamedPage(
  store: Pick<Store, 'readRange' | 'purgedTo'>,
  partition: string,
  stretch: IndexRange,
): StreamedPage {
  const range = { ...rangeOfCounters(stretch), limit: LIMITS.fillPageRecords };
  const { frames, truncated } = store.readRange(partition, range, PAGE_BYTES_MAX);
  const purgedTo = store.purgedTo(partition);
  const last = frames.at(-1);
  if (!truncated || last === undefined)
    return { records: packItems(partition, frames), purgedTo, next: undefined };
  // More may follow of the last counter. One that no page has room for is left to a session.
  const reached = frameVersion(last).counter;
  const before = frames.filter((frame) => frameVersion(frame).counter < reached);
  const isCut = before.length > 0;
  const next = isCut ? reached : reached + 1;
  return {
    records: packItems(partition, isCut ? before : frames),
    purgedTo,
    next: next <= stretch.to ? next : undefined,
  };
}
