/**
 * Retention limits how much of a partition is kept. The oldest records are removed by raising the trim
 * watermark, so that all replicas discard the same ones.
 */

import type { SegmentTotals } from '../../ports/store-extensions.ts';
import type { Retention } from '../../ports/stored/catalog.ts';

/** The fields of a record that retention needs. */
export interface RetainedRecord {
  readonly counter: number;
  readonly timeMs: number;
  readonly bytes: number;
  readonly isTombstone?: boolean;
  readonly isEraser?: boolean;
}

export interface Totals {
  readonly records: number;
  readonly bytes: number;
}

/** The share of some records that does not count toward limits. */
export interface Uncounted {
  readonly tombstones: Totals;
  readonly erasers: Totals;
}

/** A partition's totals, and the shares that are tombstones and erasers. */
export type HeldTotals = Totals & Partial<Uncounted>;

export const NO_RECORDS: Totals = { records: 0, bytes: 0 };

export function sumOf(parts: readonly Totals[]): Totals {
  return parts.reduce((a, b) => ({ records: a.records + b.records, bytes: a.bytes + b.bytes }), NO_RECORDS);
}

export function minus(totals: Totals, part: Totals = NO_RECORDS): Totals {
  return { records: totals.records - part.records, bytes: totals.bytes - part.bytes };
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
  const exceeds = ({ records, bytes }: Totals): boolean => records > maxRecords || bytes > maxBytes;
  const erasers = { ...(held.erasers ?? NO_RECORDS) };
  const all = { ...minus(held, erasers) };
  const live = { ...minus(all, held.tombstones) };
  let expired = 0;
  for (const record of oldest) {
    // Tombstones never push out live records, but are trimmed if they precede all retained ones.
    // @mutation tombstones-retained
    const counted = record.isTombstone === true ? all : live;
    const isOver = record.isEraser === true ? exceeds(all) || exceeds(erasers) : exceeds(counted);
    if (!isOver && nowMs - record.timeMs <= maxAgeMs) break;
    const shares = record.isEraser === true ? [erasers] : record.isTombstone === true ? [all] : [all, live];
    for (const totals of shares) {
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

/**
 * The counter to trim to, like retentionCut(), but from the totals of whole segments that have no tombstones. Erasers in
 * those segments only make it stop earlier.
 */
export function segmentCut(
  oldest: Iterable<SegmentTotals>,
  held: HeldTotals,
  { maxAgeMs = Infinity, maxRecords = Infinity, maxBytes = Infinity }: Retention,
  nowMs: number = Number.NEGATIVE_INFINITY,
): number | undefined {
  const left = { ...minus(minus(held, held.tombstones), held.erasers) };
  let cut: number | undefined;
  for (const segment of oldest) {
    left.records -= segment.records;
    left.bytes -= segment.bytes;
    if (left.records < maxRecords && left.bytes < maxBytes && nowMs - segment.toMs <= maxAgeMs) break;
    cut = segment.to;
  }
  return cut;
}
