/**
 * A partition's digest (Merkle) tree, which is also its index. A leaf is a "segment", a fixed range of counters that is
 * unrelated to segment files, and its row lists the blocks that hold its records. A "span" is the parent of a group of
 * segments. Only these two levels are stored. Higher levels are summed from the spans.
 */

import { DIGEST_LAYOUT, type IndexRange, type TimeWindow } from '@mendlog/core';
import { NUMBER_KEYS, tupleFormat } from '../tables/row-format.ts';
import { Rows, type RowsFormat } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';
import type { Tables } from '../tables/tables.ts';
import { addSum, type DigestSum, emptySum, SUM_RECORDS, unboxedSum } from './digest-sum.ts';

export interface SpanRow {
  readonly sum: DigestSum;
  /** Bounds on the records' write times. They do not narrow when records are removed. */
  fromMs: number;
  toMs: number;
}

export interface SegmentRow extends SpanRow {
  /** The IDs of the blocks that hold the segment's records, ascending. */
  blocks: number[];
  /** The names of the append index rows that hold keys of the segment's records. */
  readonly buckets: string[];
  hasHadTombstones: boolean;
  /**
   * Whether the sum counts a corrupt record's unknown hash as zero. If so, a removal recomputes the sum instead of
   * subtracting from it.
   */
  isPartial: boolean;
}

const SPAN_ROWS: RowsFormat<number, SpanRow> = {
  table: TABLES.spans,
  keys: NUMBER_KEYS,
  values: tupleFormat(
    ({ sum, fromMs, toMs }: SpanRow) => [sum, fromMs, toMs - fromMs] as const,
    ([sum, fromMs, ms]) => ({ sum: unboxedSum(sum), fromMs, toMs: fromMs + ms }),
  ),
  cachedBytes: () => 400,
};

const SEGMENT_ROWS: RowsFormat<number, SegmentRow> = {
  table: TABLES.segments,
  keys: NUMBER_KEYS,
  values: tupleFormat(
    (row: SegmentRow) =>
      [
        row.sum,
        row.fromMs,
        row.toMs - row.fromMs,
        row.blocks,
        row.buckets,
        row.hasHadTombstones,
        row.isPartial,
      ] as const,
    ([sum, fromMs, ms, blocks, buckets, hasHadTombstones, isPartial]) => ({
      sum: unboxedSum(sum),
      fromMs,
      toMs: fromMs + ms,
      blocks,
      buckets,
      hasHadTombstones,
      isPartial,
    }),
  ),
  cachedBytes: ({ blocks, buckets }) => 400 + 8 * blocks.length + 32 * buckets.length,
};

function emptySpan(): SpanRow {
  return { sum: emptySum(), fromMs: Number.POSITIVE_INFINITY, toMs: 0 };
}

function emptySegment(): SegmentRow {
  const fromMs = Number.POSITIVE_INFINITY;
  return {
    sum: emptySum(),
    fromMs,
    toMs: 0,
    blocks: [],
    buckets: [],
    hasHadTombstones: false,
    isPartial: false,
  };
}

function addToRow(row: SpanRow, sum: Readonly<DigestSum>, { fromMs, toMs }: TimeWindow): void {
  addSum(row.sum, sum, 1);
  if (fromMs < row.fromMs) row.fromMs = fromMs;
  if (toMs > row.toMs) row.toMs = toMs;
}

export function segmentOf(counter: number): number {
  return Math.floor(counter / DIGEST_LAYOUT.segmentSize);
}

export function overlapOf(a: IndexRange, b: IndexRange): IndexRange {
  return { from: Math.max(a.from, b.from), to: Math.min(a.to, b.to) };
}

export class DigestTree {
  readonly segments: Rows<number, SegmentRow>;
  readonly spans: Rows<number, SpanRow>;
  readonly #root: DigestSum;

  /** `root` is the partition's root digest, which the tree updates in place. */
  constructor(tables: Tables, partitionId: number, root: DigestSum) {
    this.segments = new Rows(tables, SEGMENT_ROWS, partitionId);
    this.spans = new Rows(tables, SPAN_ROWS, partitionId);
    this.#root = root;
  }

  /**
   * Adds the sum of some records to their segment, its span and the root. Returns the segment's row, which the caller
   * may edit.
   */
  add(segment: number, sum: Readonly<DigestSum>, times: TimeWindow): SegmentRow {
    const row = this.segments.edit(segment, emptySegment);
    addToRow(row, sum, times);
    addToRow(this.spans.edit(Math.floor(segment / DIGEST_LAYOUT.fanout), emptySpan), sum, times);
    addSum(this.#root, sum, 1);
    return row;
  }

  /**
   * Subtracts the sum of some records from their segment, its span and the root. Deletes rows that have no records
   * left.
   */
  subtract(segment: number, sum: Readonly<DigestSum>): void {
    const span = Math.floor(segment / DIGEST_LAYOUT.fanout);
    addSum(this.#root, sum, -1);
    if (addSum(this.spans.edit(span).sum, sum, -1)[SUM_RECORDS] === 0) this.spans.delete(span);
    // Update the segment last, because `sum` may be that row's own array.
    if (addSum(this.segments.edit(segment).sum, sum, -1)[SUM_RECORDS] === 0) this.segments.delete(segment);
  }

  /** The segments that have records and overlap the counters. */
  within({ from, to }: IndexRange, direction: 1 | -1 = 1): Iterable<[number, Readonly<SegmentRow>]> {
    return from > to
      ? []
      : rowsWithin(this.segments, { from: segmentOf(from), to: segmentOf(to) }, direction);
  }
}

/**
 * Yields the rows that exist in an index range. Counters are dense, so it looks up the next index before it searches
 * for a key.
 */
export function* rowsWithin<Row>(
  rows: Rows<number, Row>,
  { from, to }: IndexRange,
  direction: 1 | -1 = 1,
): Generator<[number, Readonly<Row>]> {
  for (let index = direction > 0 ? from : to; index >= from && index <= to; index += direction) {
    let row = rows.get(index);
    if (row === undefined) {
      const [next] = from === to ? [] : rows.keys(index, 1, direction);
      if (next === undefined || next < from || next > to) return;
      index = next;
      row = rows.expect(next);
    }
    yield [index, row];
  }
}
