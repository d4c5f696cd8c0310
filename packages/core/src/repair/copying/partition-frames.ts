/** Cuts records of several partitions into pages. */

import { LIMITS } from '../../common/limits.ts';
import { itemsOf, type PackedGroup, packItems } from '../../protocol/packed.ts';
import { FRAME_VERSION_AT } from '../../record/record.ts';
import { VERSION_BYTES } from '../../record/versions-and-ids.ts';

export interface PartitionFrame {
  readonly partition: string;
  readonly frame: Uint8Array;
}

export function partitionFrames(groups: readonly PackedGroup[]): PartitionFrame[] {
  return groups.flatMap((group) =>
    Array.from(itemsOf(group), (frame) => ({ partition: group.partition, frame })),
  );
}

/**
 * Returns the leading records that make up one page. It ends with the record that reaches `bytesMax`, so it is empty
 * only if `records` is.
 */
export function firstPage(records: readonly PartitionFrame[], bytesMax: number): PartitionFrame[] {
  let [count, bytes] = [0, 0];
  for (const { frame } of records) {
    bytes += frame.length;
    if (++count === LIMITS.batchRecordsMax || bytes >= bytesMax) break;
  }
  return records.slice(0, count);
}

/** The frames of each partition, in their order. */
export function framesByPartition(records: readonly PartitionFrame[]): Map<string, Uint8Array[]> {
  const all = new Map<string, Uint8Array[]>();
  for (const { partition, frame } of records) all.getOrInsert(partition, []).push(frame);
  return all;
}

export function packFrames(records: readonly PartitionFrame[]): PackedGroup[] {
  return Array.from(framesByPartition(records), ([partition, frames]) => packItems(partition, frames));
}

export function bytesOfGroups(groups: readonly PackedGroup[]): number {
  return groups.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

/** The versions of the frames, concatenated. */
export function frameVersions(frames: readonly Uint8Array[]): Uint8Array {
  const versions = new Uint8Array(frames.length * VERSION_BYTES);
  for (const [i, frame] of frames.entries())
    versions.set(frame.subarray(FRAME_VERSION_AT, FRAME_VERSION_AT + VERSION_BYTES), i * VERSION_BYTES);
  return versions;
}
