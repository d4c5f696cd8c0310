/**
 * Retention limits how much of a partition is kept. The oldest records are removed by raising the trim
 * watermark, so that all replicas discard the same ones.
 */

import type { SegmentTotals } from '../../ports/store-extensions.js';

/** The limits of one partition. The oldest records beyond any of them are permanently removed. */
export interface Retention {
  /** The maximum age of a record, measured from its timestamp. */
  readonly maxAgeMs?: number | undefined;
  /** The maximum number of records. Tombstones do not count. */
  readonly maxRecords?: number | undefined;
  /** The maximum size of all records, including their values and overhead. Tombstones do not count. */
  readonly maxBytes?: number | undefined;
}

/** The fields of a record that retention needs. */
export interface RetainedRecord {
  readonly counter: number;
  readonly timeMs: number;
  readonly bytes: number;
  readonly isTombstone?: boolean;
}

/** A partition's totals, and the share that is tombstones. */
export interface HeldTotals {
  readonly records: number;
  readonly bytes: number;
  readonly tombstones?: { readonly records: number; readonly bytes: number };
}

/**
 * The counter to trim to, or undefined if nothing has expired. `oldest` ascends from the partition's first
 * record, and `held` gives its totals. Stops at the first retained record, and never trims a record that
 * shares its counter with a retained one. `nowMs` is the trusted time; without it, nothing expires by age.
 */
export function retentionCut(
  oldest: readonly RetainedRecord[],
  held: HeldTotals,
  retention: Retention,
  nowMs: number = Number.NEGATIVE_INFINITY,
): number | undefined {
  const { maxAgeMs = Infinity, maxRecords = Infinity, maxBytes = Infinity } = retention;
  const { tombstones = { records: 0, bytes: 0 } } = held;
  const all = { records: held.records, bytes: held.bytes };
  const live = { records: held.records - tombstones.records, bytes: held.bytes - tombstones.bytes };
  let expired = 0;
  for (const record of oldest) {
    // Tombstones never push out live records, but are trimmed if they precede all retained ones.
    // @mutation tombstones-retained
    const counted = record.isTombstone === true ? all : live;
    const isOver = counted.records > maxRecords || counted.bytes > maxBytes;
    if (!isOver && nowMs - record.timeMs <= maxAgeMs) break;
    for (const totals of record.isTombstone === true ? [all] : [all, live]) {
      totals.records--;
      totals.bytes -= record.bytes;
    }
    expired++;
  }
  const last = oldest[expired - 1];
  if (last === undefined) return undefined;
  const firstKept = oldest[expired];
  const cut = firstKept?.counter === last.counter ? last.counter - 1 : last.counter;
  return cut >= (oldest[0]?.counter ?? Infinity) ? cut : undefined;
}

/** The counter to trim to, like retentionCut(), but from the totals of whole segments that have no tombstones. */
export function segmentCut(
  oldest: Iterable<SegmentTotals>,
  { records, bytes, tombstones = { records: 0, bytes: 0 } }: HeldTotals,
  { maxAgeMs = Infinity, maxRecords = Infinity, maxBytes = Infinity }: Retention,
  nowMs: number = Number.NEGATIVE_INFINITY,
): number | undefined {
  const left = { records: records - tombstones.records, bytes: bytes - tombstones.bytes };
  let cut: number | undefined;
  for (const segment of oldest) {
    left.records -= segment.records;
    left.bytes -= segment.bytes;
    if (left.records < maxRecords && left.bytes < maxBytes && nowMs - segment.toMs <= maxAgeMs) break;
    cut = segment.to;
  }
  return cut;
}
