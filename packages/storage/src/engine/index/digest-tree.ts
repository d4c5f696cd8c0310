/**
 * A partition's digest tree, which is also its index: the row of each segment of counters lists the blocks that hold
 * its records. Segments and spans, the two lowest levels, are stored. Higher levels are summed from the spans.
 */

import { DIGEST_LAYOUT, type IndexRange, type TimeWindow } from '@mendlog/core';
import { NUMBER_KEYS, tupleFormat } from '../tables/row-format.js';
import { Rows, type RowsFormat } from '../tables/rows.js';
import { TABLES } from '../tables/schema.js';
import type { Tables } from '../tables/tables.js';
import { addSum, type DigestSum, emptySum, SUM_RECORDS, unboxedSum } from './digest-sum.js';

export interface SpanRow {
  readonly sum: DigestSum;
  /** Bounds on the write times. They do not narrow when records leave. */
  fromMs: number;
  toMs: number;
}

export interface SegmentRow extends SpanRow {
  /** Ascending. */
  blocks: number[];
  /** The rows of the append index that have keys of its records. */
  readonly buckets: string[];
  hasHadTombstones: boolean;
  /** The sum counts the hash of a corrupt record as zero, so it is recomputed instead of subtracted from. */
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

  /** Changes `root` in place. */
  constructor(tables: Tables, partitionId: number, root: DigestSum) {
    this.segments = new Rows(tables, SEGMENT_ROWS, partitionId);
    this.spans = new Rows(tables, SPAN_ROWS, partitionId);
    this.#root = root;
  }

  /** Returns the segment's row, to be changed further. */
  add(segment: number, sum: Readonly<DigestSum>, times: TimeWindow): SegmentRow {
    const row = this.segments.edit(segment, emptySegment);
    addToRow(row, sum, times);
    addToRow(this.spans.edit(Math.floor(segment / DIGEST_LAYOUT.fanout), emptySpan), sum, times);
    addSum(this.#root, sum, 1);
    return row;
  }

  /** Deletes the rows that have no records left. */
  subtract(segment: number, sum: Readonly<DigestSum>): void {
    const span = Math.floor(segment / DIGEST_LAYOUT.fanout);
    addSum(this.#root, sum, -1);
    if (addSum(this.spans.edit(span).sum, sum, -1)[SUM_RECORDS] === 0) this.spans.delete(span);
    // Last, because `sum` may be this row's own.
    if (addSum(this.segments.edit(segment).sum, sum, -1)[SUM_RECORDS] === 0) this.segments.delete(segment);
  }

  /** The segments that have records and overlap the counters. */
  within({ from, to }: IndexRange, direction: 1 | -1 = 1): Iterable<[number, Readonly<SegmentRow>]> {
    return from > to
      ? []
      : rowsWithin(this.segments, { from: segmentOf(from), to: segmentOf(to) }, direction);
  }
}

/** Counters are dense, so it tries the next index before it searches. */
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
