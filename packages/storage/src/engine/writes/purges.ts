/** Fences and purges: see Store.fence() and Store.purge(). */

import { segmentCounters } from '@mendlog/core';
import { overlapOf } from '../indexes/digest-tree.ts';
import { recordsOfSegment } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import { removeRecords } from './remove-records.ts';

/** The cost of skipping a digest segment without tombstones, relative to the cost of purging one. */
const PASSED_ROW_COST = 1 / 64;

export function raiseFence({ row }: Partition, counter: number): void {
  row.fencedTo = Math.max(row.fencedTo, counter);
  row.head = Math.max(row.head, counter);
}

export function purgePartition(partition: Partition, counter: number): void {
  const { row, digests } = partition;
  if (counter <= row.purgedTo) return;
  const knowsAll = row.fencedTo >= counter;
  const counters = overlapOf(partition.visible, { from: knowsAll ? row.purgedTo + 1 : 0, to: counter });
  for (const [segment, { hasHadTombstones }] of digests.within(counters)) {
    if (knowsAll && !hasHadTombstones) continue;
    const records = recordsOfSegment(partition, segment, counters);
    removeRecords(partition, knowsAll ? records.filter(({ run }) => run.kind === 'tombstone') : records);
  }
  raiseFence(partition, counter);
  row.purgedTo = counter;
}

/**
 * Returns the counter up to which the next purge command should go, to limit its work to about `stepRows` digest
 * segments. Purging in steps is safe: the proof that replicas are identical up to `counter` also covers every lower
 * counter.
 */
export function purgeStepEnd(
  { row, digests, visible }: Partition,
  counter: number,
  stepRows: number,
): number {
  if (row.fencedTo < counter) return counter;
  let cost = 0;
  for (const [segment, { hasHadTombstones }] of digests.within(
    overlapOf(visible, { from: row.purgedTo + 1, to: counter }),
  )) {
    cost += hasHadTombstones ? 1 : PASSED_ROW_COST;
    if (cost >= stepRows) return Math.min(counter, segmentCounters(segment).to);
  }
  return counter;
}
