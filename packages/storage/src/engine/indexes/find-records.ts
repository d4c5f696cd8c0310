/** Finds a partition's records through its digest rows, and reads their frames and hashes. */

import {
  compareVersions,
  formatVersion,
  frameVersion,
  type IndexRange,
  itemsOf,
  type PackedGroup,
  segmentCounters,
  TAG_BYTES,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import { findInBlock, type Located, liveRecords, positionOf } from '../blocks/block.ts';
import { type Access, POINT_READS_MAX } from '../blocks/block-reader.ts';
import { asFrames, uninitialized } from '../blocks/frames.ts';
import { type DigestSum, overlapOf, segmentOf, sumOfTags } from './digest-tree.ts';
import type { Partition } from './partition.ts';

export interface RecordHashes {
  readonly tags: Uint8Array;
  readonly frameBytes: number;
  /**
   * Whether some hashes are unknown because their records are corrupt. They count as zero, so any intact copy has a
   * higher hash and replaces the corrupt record.
   */
  readonly isPartial: boolean;
}

/** The frame bytes to hash in one call of the hashing kernel. */
const HASH_BYTES = 256 * 1024;
/**
 * The most segments per partition that are queued to have their digests recomputed. The next read or scrub finds any
 * others again.
 */
const STALE_SEGMENTS_MAX = 1024;

/** The records of a segment with these counters, in arrival order. Includes trimmed ones that await removal. */
export function recordsOfSegment(
  { digests, blocks }: Partition,
  segment: number,
  counters?: IndexRange,
): Located[] {
  const all = segmentCounters(segment);
  const wanted = counters === undefined ? all : overlapOf(all, counters);
  const found: Located[] = [];
  for (const id of digests.segments.get(segment)?.blocks ?? []) liveRecords(blocks.expect(id), wanted, found);
  return found;
}

export function findRecord({ row, digests, blocks }: Partition, version: Version): Located | undefined {
  if (version.counter <= row.trimmedTo) return undefined;
  for (const id of digests.segments.get(segmentOf(version.counter))?.blocks ?? []) {
    const record = findInBlock(blocks.expect(id), version);
    if (record !== undefined) return record;
  }
  return undefined;
}

/**
 * Yields the records of a version range in the range's order, one digest segment at a time. Ignores the range's
 * `limit`.
 */
export function* recordsWithin(
  partition: Partition,
  { from, to, descending }: VersionRange,
): Generator<Located[]> {
  const counters = overlapOf(partition.visible, { from: from.counter, to: to.counter });
  for (const [segment] of partition.digests.within(counters, descending ? -1 : 1)) {
    const records = recordsOfSegment(partition, segment, counters);
    if (!hasAscendingCounters(records)) records.sort(compareVersions);
    while (records.length > 0 && compareVersions(records[0] as Located, from) < 0) records.shift();
    while (records.length > 0 && compareVersions(records.at(-1) as Located, to) > 0) records.pop();
    yield descending ? records.reverse() : records;
  }
}

function hasAscendingCounters(records: readonly Located[]): boolean {
  for (let i = 1; i < records.length; i++)
    if ((records[i] as Located).counter <= (records[i - 1] as Located).counter) return false;
  return true;
}

/**
 * Reads a record's frame as a view, or returns undefined if the record is corrupt. Sets or clears its corruption mark
 * accordingly.
 */
export function frameOf(partition: Partition, record: Located, access: Access): Uint8Array | undefined {
  const { storage, corrupt, staleSegments } = partition;
  const frame = record.run.placeholder
    ? undefined
    : storage.contents(partition, record.block, access).frame(record.place);
  if ((frame === undefined) === corrupt.has(record)) return frame;
  if (frame === undefined) corrupt.add(record);
  else corrupt.delete(record);
  if (staleSegments.size < STALE_SEGMENTS_MAX) staleSegments.add(segmentOf(record.counter));
  return frame;
}

export function markCorrupt(partition: Partition, version: Version): void {
  const record = findRecord(partition, version);
  if (record !== undefined) partition.corrupt.add(record);
}

export function isMarkedCorrupt(partition: Partition, version: Version): boolean {
  const record = partition.corrupt.isEmpty ? undefined : findRecord(partition, version);
  return record !== undefined && partition.corrupt.has(record);
}

export function hashesOf(partition: Partition, records: readonly Located[]): RecordHashes {
  // For a single record, a buffer of its own would cost more than its hash.
  const tags = uninitialized(records.length * TAG_BYTES).fill(0);
  const unhashed: Uint8Array[] = [];
  let [frameBytes, hashedBytes, isPartial] = [0, 0, false];
  const hashUpTo = (end: number): void => {
    if (unhashed.length > 0)
      partition.hash(asFrames(unhashed), tags.subarray((end - unhashed.length) * TAG_BYTES, end * TAG_BYTES));
    unhashed.length = 0;
    hashedBytes = frameBytes;
  };
  for (let i = 0; i < records.length; i++) {
    const record = records[i] as Located;
    const { block, run, place } = record;
    const directory = run.placeholder
      ? undefined
      : partition.storage.contents(partition, block, 'point').directory;
    const frame = directory
      ? undefined
      : frameOf(partition, record, records.length > POINT_READS_MAX ? 'scan' : 'point');
    if (unhashed.length > 0 && (frame === undefined || frameBytes - hashedBytes >= HASH_BYTES)) hashUpTo(i);
    frameBytes += frame?.length ?? directory?.bytes(place) ?? 0;
    const tag = run.placeholder ?? directory?.tag(place);
    if (tag !== undefined) tags.set(tag, i * TAG_BYTES);
    else if (frame !== undefined) unhashed.push(frame);
    else isPartial = true;
  }
  hashUpTo(records.length);
  return { tags, frameBytes, isPartial };
}

export function sumOfHashes({ tags, frameBytes }: RecordHashes): DigestSum {
  return sumOfTags(tags, { from: 0, to: tags.length / TAG_BYTES }, frameBytes);
}

/**
 * Finds the put keys of these versions, as a map keyed by formatVersion(). This scans the partition's keys, so use it
 * only for corrupt records, whose frames cannot be read.
 */
export function putKeysOf({ puts }: Partition, versions: readonly Version[]): Map<string, string> {
  const wanted = new Set(versions.map(formatVersion));
  const keys = new Map<string, string>();
  for (const [key, row] of wanted.size === 0 ? [] : puts.entries('')) {
    if (wanted.has(formatVersion(row))) keys.set(formatVersion(row), key);
    if (keys.size === wanted.size) break;
  }
  return keys;
}

/** The positions of the records that are marked as corrupt and have the version of one of these frames. */
export function corruptPositions(partition: Partition | undefined, group: PackedGroup): number[] {
  if (partition === undefined || partition.corrupt.isEmpty) return [];
  return Array.from(itemsOf(group), frameVersion)
    .flatMap((version) => findRecord(partition, version) ?? [])
    .filter((record) => partition.corrupt.has(record))
    .map(positionOf);
}
