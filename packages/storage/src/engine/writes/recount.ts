/**
 * Recomputes digest rows from their records. The hash of a corrupt record may be unknown, and then counts as zero. The
 * digests thus agree with a listing of the record hashes, and differ from those of an intact replica.
 */

import { addSum } from '../indexes/digest-tree.ts';
import { hashesOf, recordsOfSegment, sumOfHashes } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';

/**
 * Recomputes a segment's digest row from its records. Returns false if the row was wrong and no corrupt record explains
 * that.
 */
export function recount(state: StoreState, partition: Partition, segment: number): boolean {
  const { digests, staleSegments } = partition;
  const hashes = hashesOf(partition, recordsOfSegment(partition, segment));
  staleSegments.delete(segment);
  const row = digests.segments.get(segment);
  if (row === undefined) return true;
  const excess = addSum([...row.sum], sumOfHashes(hashes), -1);
  if (row.isPartial === hashes.isPartial && excess.every((number) => number === 0)) return true;
  const isExplained = row.isPartial || hashes.isPartial;
  digests.segments.edit(segment).isPartial = hashes.isPartial;
  digests.subtract(segment, excess);
  state.changed(partition);
  return isExplained;
}

export function recountStale(state: StoreState, partition: Partition): void {
  for (const segment of partition.staleSegments) recount(state, partition, segment);
}
