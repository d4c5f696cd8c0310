/** Takes records out of the indexes, and marks them as dead in their blocks. */

import { compareVersions, rowIndexOf, segmentCounters } from '@mendlog/core';
import { type Block, hasPutKey, isMostlyDead, type Located, livePlaces, markDead } from '../blocks/block.ts';
import { SUM_BYTES, SUM_RECORDS, segmentOf } from '../indexes/digest-tree.ts';
import { frameOf, hashesOf, putKeysOf, type RecordHashes, sumOfHashes } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import { keyNameOf } from '../indexes/put-index.ts';

/** Removes records, all of one digest segment, together with their keys. */
export function removeRecords(partition: Partition, records: readonly Located[]): void {
  removeKeys(partition, records);
  markRemoved(partition, records);
}

export function removeKeys(partition: Partition, records: readonly Located[]): void {
  const { digests, appends, puts } = partition;
  for (const record of records)
    if (record.run.kind === 'append')
      appends.remove(digests.segments.expect(segmentOf(record.counter)).buckets, record);
  for (const key of putKeysOf(partition, removePutKeys(partition, records)).values()) puts.delete(key);
}

/**
 * Removes the put keys of these records from the index. Returns the corrupt puts, whose keys cannot be read and so
 * remain.
 */
export function removePutKeys(partition: Partition, records: readonly Located[]): Located[] {
  const unread: Located[] = [];
  for (const record of records) {
    if (!hasPutKey(record.run)) continue;
    const frame = frameOf(partition, record, 'scan');
    if (frame === undefined) {
      unread.push(record);
      continue;
    }
    const key = keyNameOf(frame);
    const holder = partition.puts.get(key);
    if (holder !== undefined && compareVersions(holder, record) === 0) partition.puts.delete(key);
  }
  return unread;
}

/**
 * Removes records, all of one digest segment, but leaves their keys in the indexes. Reads no block if they are all of
 * the segment's records.
 */
export function markRemoved(partition: Partition, records: readonly Located[], known?: RecordHashes): void {
  const { digests } = partition;
  if (records[0] === undefined) return;
  const segment = segmentOf(records[0].counter);
  const row = digests.segments.edit(segment);
  let { sum } = row;
  if (records.length < sum[SUM_RECORDS]) {
    const hashes = known ?? hashesOf(partition, records);
    sum = sumOfHashes(hashes);
    row.isPartial ||= hashes.isPartial;
    if (row.isPartial) partition.staleSegments.add(segment);
  }
  const meanBytes = Math.max(0, Math.floor(sum[SUM_BYTES] / records.length));
  digests.subtract(segment, sum);
  const places: number[] = [];
  for (const [i, record] of records.entries()) {
    const { block, place } = record;
    places.push(place, place + 1);
    partition.corrupt.delete(record);
    if (records[i + 1]?.block.id !== block.id) removePlaces(partition, block.id, places.splice(0), meanBytes);
  }
}

/**
 * Removes all records of a digest segment, a run at a time, but leaves their append keys in the index. Returns false
 * and changes nothing if the records have to be visited one by one, because some may be puts or corrupt.
 */
export function removeSegment(partition: Partition, segment: number): boolean {
  const { digests, blocks, corrupt } = partition;
  const { sum, blocks: ids } = digests.segments.expect(segment);
  if (!corrupt.isEmpty || ids.some((id) => blocks.expect(id).runs.some(hasPutKey))) return false;
  const live = ids.map((id) => ({ id, places: livePlaces(blocks.expect(id), segmentCounters(segment)) }));
  const meanBytes = Math.max(0, Math.floor(sum[SUM_BYTES] / sum[SUM_RECORDS]));
  digests.subtract(segment, sum);
  for (const { id, places } of live) if (places.length > 0) removePlaces(partition, id, places, meanBytes);
  return true;
}

function removePlaces(partition: Partition, id: number, places: readonly number[], meanBytes: number): void {
  const block = partition.blocks.edit(id);
  markDead(block, places, meanBytes);
  outdateListings(partition, block);
  if (block.deadRecords === block.records) removeBlock(partition, block);
  else if (isMostlyDead(block)) partition.storage.toRewrite.set(id, partition);
}

export function removeBlock(partition: Partition, block: Readonly<Block>): void {
  const { segments } = partition.digests;
  const covered = new Set<number>();
  for (const { counter, records } of block.runs)
    for (let segment = segmentOf(counter); segment <= segmentOf(counter + records - 1); segment++)
      covered.add(segment);
  for (const segment of covered) {
    const at = segments.get(segment)?.blocks.indexOf(block.id) ?? -1;
    if (at >= 0) segments.edit(segment).blocks.splice(at, 1);
  }
  outdateListings(partition, block);
  partition.blocks.delete(block.id);
  partition.corrupt.blocks.delete(block.id);
  partition.storage.suspects.delete(block.id);
  partition.storage.toRewrite.delete(block.id);
  partition.storage.toMerge.delete(block.id);
  partition.storage.release(partition, block);
}

function outdateListings({ listedSpans, storage }: Partition, block: Readonly<Block>): void {
  if (!listedSpans?.size || storage.reader.formatOf(block)?.summary === undefined) return;
  for (const { counter, records } of block.runs) {
    listedSpans.delete(rowIndexOf(counter, 1));
    listedSpans.delete(rowIndexOf(counter + records - 1, 1));
  }
}
