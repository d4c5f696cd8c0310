/** Reads by version. */

import {
  LISTING_ENTRY_BYTES,
  type Listing,
  ORIGIN_LOWEST,
  segmentCounters,
  TAG_BYTES,
  type TombstoneTotals,
  VERSION_BYTES,
  type Version,
  type VersionRange,
  writeVersion,
} from '@mendlog/core';
import { viewOf } from '../../formats/bytes.ts';
import { findInBlock, type Located, versionOf } from '../blocks/block.ts';
import { copyFrame, uninitialized } from '../blocks/frames.ts';
import { findRecord, frameOf, hashesOf, recordsWithin } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';

/** Up to this many records are read one by one, where the encoding allows it. */
const POINT_RECORDS_MAX = 8;

/**
 * Reads the frames of a version range as views, skipping corrupt records. `next` is the first record that a limit left
 * out.
 */
export function framesWithin(
  partition: Partition,
  range: VersionRange,
  bytesMax: number,
): { frames: Uint8Array[]; next: Version | undefined; hasCorrupt: boolean } {
  const frames: Uint8Array[] = [];
  let [bytes, hasCorrupt] = [0, false];
  for (const records of recordsWithin(partition, range)) {
    const access =
      Math.min(range.limit, frames.length + records.length) > POINT_RECORDS_MAX ? 'scan' : 'point';
    for (const record of records) {
      if (frames.length >= range.limit || (frames.length > 0 && bytes >= bytesMax))
        return { frames, hasCorrupt, next: versionOf(record) };
      const frame = frameOf(partition, record, access);
      hasCorrupt ||= frame === undefined;
      if (frame === undefined) continue;
      frames.push(frame);
      bytes += frame.length;
    }
  }
  return { frames, hasCorrupt, next: undefined };
}

export function framesOfVersions(
  partition: Partition,
  versions: readonly Version[],
  bytesMax: number,
): Uint8Array[] {
  const frames: Uint8Array[] = [];
  let bytes = 0;
  for (const [i, version] of versions.entries()) {
    if (bytes >= bytesMax) break;
    const record = findRecord(partition, version);
    if (record === undefined) continue;
    const ahead = versions[i + POINT_RECORDS_MAX];
    const frame = frameOf(partition, record, ahead && findInBlock(record.block, ahead) ? 'scan' : 'point');
    if (frame === undefined) continue;
    // A copy, because views could keep a decoded block in memory for each record.
    frames.push(copyFrame(frame));
    bytes += frame.length;
  }
  return frames;
}

export function listRange(partition: Partition, range: VersionRange): Listing {
  const { records, next } = firstRecords(partition, range);
  const entries = uninitialized(records.length * LISTING_ENTRY_BYTES);
  const tagView = viewOf(hashesOf(partition, records).tags);
  const view = viewOf(entries);
  for (let i = 0, at = 0; i < records.length; i++, at += LISTING_ENTRY_BYTES) {
    writeVersion(view, at, records[i] as Located);
    for (let byte = 0; byte < TAG_BYTES; byte += 4)
      view.setInt32(at + VERSION_BYTES + byte, tagView.getInt32(i * TAG_BYTES + byte));
  }
  const { trimmedTo, head } = partition.row;
  return { entries, truncated: next !== undefined, trimmedTo, head };
}

export function countTombstones(partition: Partition, range: VersionRange): TombstoneTotals {
  // Every tombstone has a put key, so a partition without put keys has no tombstones.
  if (partition.corrupt.isEmpty && partition.puts.keys('', 1).length === 0)
    return { records: 0, bytes: 0, next: undefined };
  const from = skipPlainSegments(partition, range);
  if (from === undefined) return { records: 0, bytes: 0, next: undefined };
  const { records, next } = firstRecords(partition, { ...range, from });
  const tombstones = records.filter(({ run }) => run.kind === 'tombstone');
  return { records: tombstones.length, bytes: hashesOf(partition, tombstones).frameBytes, next };
}

/**
 * Skips up to `limit` digest segments that never had a tombstone, and returns the version to continue from. Returns
 * undefined at the end of the range.
 */
function skipPlainSegments({ digests }: Partition, { from, to, limit }: VersionRange): Version | undefined {
  let skipped = 0;
  for (const [segment, { hasHadTombstones }] of digests.within({ from: from.counter, to: to.counter })) {
    if (hasHadTombstones || skipped >= limit)
      return skipped === 0 ? from : { counter: segmentCounters(segment).from, origin: ORIGIN_LOWEST };
    skipped++;
  }
  return undefined;
}

function firstRecords(
  partition: Partition,
  range: VersionRange,
): { records: Located[]; next: Version | undefined } {
  const records: Located[] = [];
  for (const segment of recordsWithin(partition, range))
    for (const record of segment) {
      if (records.length >= range.limit) return { records, next: versionOf(record) };
      records.push(record);
    }
  return { records, next: undefined };
}
