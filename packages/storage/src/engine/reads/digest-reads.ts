/** Reads that need digest rows, and no block's contents. */

import {
  DIGEST_LAYOUT,
  type IndexRange,
  joinedRanges,
  LIMITS,
  rowIndexOf,
  rowSpan,
  type SegmentTotals,
  segmentCounters,
  type TimeRanges,
  type TimeWindow,
  tooManyRows,
} from '@mendlog/core';
import { mayBeWrittenIn } from '../blocks/block.ts';
import {
  addSum,
  type DigestSum,
  digestOf,
  emptySum,
  overlapOf,
  rowsWithin,
  type SpanRow,
  SUM_BYTES,
  SUM_RECORDS,
} from '../indexes/digest-tree.ts';
import { frameOf, recordsOfSegment } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import type { Rows } from '../tables/rows.ts';

export function digestRows(
  { digests, row }: Partition,
  level: number,
  ranges: readonly IndexRange[],
): Map<number, Uint8Array> {
  const storedLevel = Math.min(level, 1);
  const stored: Rows<number, SpanRow> = level === 0 ? digests.segments : digests.spans;
  const held = { from: rowIndexOf(row.cleanedTo + 1, storedLevel), to: rowIndexOf(row.head, storedLevel) };
  const width = DIGEST_LAYOUT.fanout ** (level - storedLevel);
  const sums = new Map<number, DigestSum>();
  for (const { from, to } of joinedRanges(
    ranges.toSorted((a, b) => a.from - b.from),
    (range) => range,
  ))
    for (const [child, { sum }] of rowsWithin(
      stored,
      overlapOf(held, { from: from * width, to: (to + 1) * width - 1 }),
    )) {
      const index = Math.floor(child / width);
      sums.set(index, addSum(sums.get(index) ?? emptySum(), sum, 1));
      if (sums.size > LIMITS.rowsMax) throw tooManyRows();
    }
  return new Map(Array.from(sums, ([index, sum]) => [index, digestOf(sum)]));
}

export function countersOfRow(level: number, index: number): IndexRange {
  return { from: index * rowSpan(level), to: (index + 1) * rowSpan(level) - 1 };
}

export function rangesOfTime(
  partition: Partition,
  time: TimeWindow,
  { from, limit }: { from: number; limit: number },
): TimeRanges {
  const { digests, visible } = partition;
  const wanted = overlapOf(visible, { from, to: visible.to });
  const overlaps = ({ fromMs, toMs }: TimeWindow): boolean => fromMs <= time.toMs && toMs >= time.fromMs;
  const ranges: { from: number; to: number }[] = [];
  for (const [span, times] of rowsWithin(digests.spans, {
    from: rowIndexOf(wanted.from, 1),
    to: rowIndexOf(wanted.to, 1),
  })) {
    if (!overlaps(times)) continue;
    for (const [segment, row] of digests.within(overlapOf(wanted, countersOfRow(1, span)))) {
      if (!overlaps(row)) continue;
      const isEdge = row.fromMs < time.fromMs || row.toMs > time.toMs;
      const counters = isEdge ? withoutCorruptEnds(partition, segment, time) : segmentCounters(segment);
      const last = ranges.at(-1);
      if (counters === undefined) continue;
      if (last?.to === counters.from - 1) last.to = counters.to;
      else if (ranges.length >= limit) return { ranges, next: counters.from };
      else ranges.push({ ...counters });
    }
  }
  return { ranges, next: undefined };
}

/**
 * Returns the counters to read in a digest segment that only partly overlaps a time window. That is normally the whole
 * segment. If a block outside the window has a corrupt record, which would fail the read, the range narrows to the
 * blocks that may be inside the window, or is undefined if there are none.
 */
function withoutCorruptEnds(partition: Partition, segment: number, time: TimeWindow): IndexRange | undefined {
  const records = recordsOfSegment(partition, segment, partition.visible);
  if (records.every((record) => mayBeWrittenIn(record.block, time) || frameOf(partition, record, 'scan')))
    return segmentCounters(segment);
  const counters = records.filter(({ block }) => mayBeWrittenIn(block, time)).map(({ counter }) => counter);
  return counters.length === 0 ? undefined : { from: Math.min(...counters), to: Math.max(...counters) };
}

/**
 * Yields the totals of a partition's oldest digest segments, up to the first that has had a tombstone. A corrupt record
 * of unknown size counts as 0 bytes, here and in the partition's totals.
 */
export function* oldestSegments(partition: Partition, limit: number): Generator<SegmentTotals> {
  let left = limit;
  for (const [segment, { sum, toMs, hasHadTombstones }] of partition.digests.within(partition.visible)) {
    if (left-- === 0 || hasHadTombstones) return;
    const to = recordsOfSegment(partition, segment).reduce((last, { counter }) => Math.max(last, counter), 0);
    yield { to, records: sum[SUM_RECORDS], bytes: sum[SUM_BYTES], toMs };
  }
}
