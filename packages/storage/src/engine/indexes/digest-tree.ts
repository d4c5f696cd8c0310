/**
 * A partition's digest (Merkle) tree, which is also its index. A leaf is a "segment", a fixed range of counters that is
 * unrelated to segment files, and its row lists the blocks that hold its records. A "span" is the parent of a group of
 * segments. Only these two levels are stored. Higher levels are summed from the spans.
 */

import { DIGEST_LAYOUT, type IndexRange, ROW_BYTES, TAG_BYTES, type TimeWindow } from '@mendlog/core';
import { NUMBER_KEYS, tupleFormat } from '../tables/row-format.ts';
import { Rows, type RowsFormat } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';
import type { Tables } from '../tables/tables.ts';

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

export type DigestSum = [
  low0: number,
  high0: number,
  low1: number,
  high1: number,
  records: number,
  bytes: number,
];

export const SUM_RECORDS = 4;
export const SUM_BYTES = 5;
const UINT32 = 2 ** 32;

/**
 * A digest row in memory: two wrapping 64-bit sums of record hashes, each as two 32-bit halves, then the record count
 * and the records' total size.
 */
export function emptySum(): DigestSum {
  return [0, 0, 0, 0, 0, 0];
}

/**
 * Copies a decoded sum into a plain array. V8 boxes the numbers of a decoded array, and then those of every sum that is
 * added to it.
 */
export function unboxedSum(sum: Readonly<DigestSum>): DigestSum {
  return [sum[0], sum[1], sum[2], sum[3], sum[4], sum[5]];
}

/** Adds `change` to `sum`, or subtracts it, in place. The 32-bit halves of `change` may hold larger values. */
export function addSum(sum: DigestSum, change: Readonly<DigestSum>, sign: 1 | -1): DigestSum {
  const low0 = sum[0] + sign * change[0];
  const low1 = sum[2] + sign * change[2];
  sum[0] = low0 >>> 0;
  sum[1] = (sum[1] + sign * change[1] + Math.floor(low0 / UINT32)) >>> 0;
  sum[2] = low1 >>> 0;
  sum[3] = (sum[3] + sign * change[3] + Math.floor(low1 / UINT32)) >>> 0;
  sum[SUM_RECORDS] += sign * change[SUM_RECORDS];
  sum[SUM_BYTES] += sign * change[SUM_BYTES];
  return sum;
}

/**
 * Sums the record hashes at the indexes from `from` up to `to`. The halves may exceed 32 bits: addSum() does the
 * carrying.
 */
export function sumOfTags(
  tags: Uint8Array,
  { from, to }: { from: number; to: number },
  bytes: number,
): DigestSum {
  const sum: DigestSum = [0, 0, 0, 0, to - from, bytes];
  for (let at = from * TAG_BYTES; at < to * TAG_BYTES; at += TAG_BYTES) {
    sum[0] += wordAt(tags, at);
    sum[1] += wordAt(tags, at + 4);
    sum[2] += wordAt(tags, at + 8);
    sum[3] += wordAt(tags, at + 12);
  }
  return sum;
}

/** Serializes a sum as the digest that replicas compare. */
export function digestOf(sum: Readonly<DigestSum>): Uint8Array {
  const row = new Uint8Array(ROW_BYTES);
  for (let i = 0; i < ROW_BYTES; i++)
    row[i] = (i < 20 ? (sum[i >> 2] as number) : sum[SUM_RECORDS] / UINT32) >>> (8 * (i & 3));
  return row;
}

function wordAt(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
  return (low | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)) >>> 0;
}
