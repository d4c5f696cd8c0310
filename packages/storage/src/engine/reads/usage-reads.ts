/** Implements the lookups that retention rules need, from the index and without reading any block. See StoreUsage. */

import { type IndexRange, rowIndexOf, segmentCounters } from '@mendlog/core';
import { mayBeWrittenIn } from '../blocks/block.ts';
import { overlapOf, rowsWithin, segmentOf } from '../indexes/digest-tree.ts';
import { findRecord, recordsOfSegment } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import { countersOfRow } from './digest-reads.ts';

/** The most index rows that one call examines. */
const ROWS_MAX = 256;
/**
 * A digest segment's latest write time is used for all its records if the segment covers at most this share of the
 * partition's time range.
 */
const TIME_SHARE_MAX = 1 / 32;

export function approximateTimeMs({ digests, visible }: Partition, counter: number): number | undefined {
  const row = digests.segments.get(segmentOf(counter));
  const [first] = digests.within(visible);
  const [last] = digests.within(visible, -1);
  if (row === undefined || first === undefined || last === undefined) return undefined;
  // The segment has a corrupt record, so the caller could not fall back to reading the exact time.
  if (row.isPartial) return row.toMs;
  return row.toMs - row.fromMs <= TIME_SHARE_MAX * (last[1].toMs - first[1].fromMs) ? row.toMs : undefined;
}

export function skipOlder(partition: Partition, from: number, beforeMs: number): number {
  const [{ digests }, { head }] = [partition, partition.row];
  const later = { fromMs: beforeMs, toMs: Number.POSITIVE_INFINITY };
  let rows = 0;
  for (const [span, { toMs }] of rowsWithin(digests.spans, {
    from: rowIndexOf(from, 1),
    to: rowIndexOf(head, 1),
  })) {
    const counters = overlapOf({ from, to: head }, countersOfRow(1, span));
    if (rows++ === ROWS_MAX) return counters.from;
    if (toMs < beforeMs) continue;
    for (const [segment, row] of digests.within(counters)) {
      if (row.toMs < beforeMs) continue;
      return recordsOfSegment(partition, segment, counters)
        .filter(({ block }) => mayBeWrittenIn(block, later))
        .reduce(
          (first, { counter }) => Math.min(first, counter),
          Math.min(head, segmentCounters(segment).to) + 1,
        );
    }
  }
  return Math.max(from, head + 1);
}

/**
 * Skips the records that are not the current value of a put key: see StoreUsage.skipKeyless(). Scans the keys if there
 * are few, as in a log, and otherwise the records.
 */
export function skipKeyless(partition: Partition, counters: IndexRange): number {
  const { puts, digests, visible } = partition;
  const keys = puts.keys('', ROWS_MAX);
  if (keys.length < ROWS_MAX) {
    const live = keys
      .map((key) => puts.expect(key))
      .filter((put) => put.counter >= counters.from && findRecord(partition, put)?.run.kind === 'put');
    return Math.min(counters.to + 1, ...live.map(({ counter }) => counter));
  }
  let rows = 0;
  const wanted = overlapOf(visible, counters);
  for (const [segment] of digests.within(wanted)) {
    if (rows++ === ROWS_MAX) return segmentCounters(segment).from;
    const live = recordsOfSegment(partition, segment, wanted).filter(({ run }) => run.kind === 'put');
    if (live.length > 0) return Math.min(...live.map(({ counter }) => counter));
  }
  return counters.to + 1;
}
