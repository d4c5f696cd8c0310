/**
 * Merges small blocks and drops dead records, by reading blocks back into the memtable. The next checkpoint then
 * writes them like any other. Records keep their positions, so cursors stay valid and nothing is journaled.
 */

import { packItems } from '@mendlog/core';
import { type Block, type Located, liveRecords, partOfRun } from '../blocks/block.ts';
import { storedBytesOf } from '../blocks/block-encoding.ts';
import { joinEventTimes } from '../blocks/event-times.ts';
import { totalBytes } from '../blocks/frames.ts';
import { BLOCK_RECORDS_MAX, COMPRESSED_RECORDS_MAX } from '../blocks/memtable.ts';
import { segmentOf } from '../indexes/digest-tree.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';
import { linkBlock } from '../writes/record-runs.ts';
import { removeBlock } from '../writes/remove-records.ts';

const MERGED_MAX = 16;

/** Rewrites a block together with the small ones that follow it. */
export function rewriteBlock({ storage, settings }: StoreState, partition: Partition, id: number): void {
  const merged: Readonly<Block>[] = [];
  let records: Located[] = [];
  let frames: Uint8Array[] = [];
  let [bytes, runs] = [0, 0];
  const [isRequired, isMerge] = [storage.toRewrite.delete(id), storage.toMerge.delete(id)];
  if (partition.blocks.get(id) === undefined) return;
  for (const next of partition.blocks.keys(id, isMerge ? 4 * MERGED_MAX : MERGED_MAX)) {
    const block = partition.blocks.expect(next);
    const isWanted =
      next === id ||
      storage.toRewrite.has(next) ||
      block.frameBytes < settings.smallBytes ||
      (isMerge && storage.isUnderfilled(block) && !storage.toMerge.has(next));
    const isLarge = isMerge || (storage.compresses && block.stored?.summary !== undefined);
    const isFull = isLarge
      ? bytes + block.frameBytes > settings.compressedBlockBytes ||
        records.length + block.records > COMPRESSED_RECORDS_MAX ||
        runs >= BLOCK_RECORDS_MAX / 2
      : bytes >= settings.blockBytes || records.length >= BLOCK_RECORDS_MAX / 2;
    if (!isWanted || block.stored === undefined || (isFull && next !== id)) break;
    const live = liveRecords(block);
    const contents = storage.contents(partition, block, 'scan');
    const liveFrames = live.map(({ place }) => contents.frame(place));
    // A corrupt record stays where it is until it is repaired or removed: it may become readable again.
    if (!liveFrames.every((frame) => frame !== undefined)) break;
    merged.push(block);
    records = records.concat(live);
    frames = frames.concat(liveFrames);
    bytes += totalBytes(liveFrames);
    runs += block.runs.length;
  }
  if (merged.length < (isRequired ? 1 : 2)) return;

  const packed = packItems('', frames);
  const hashed = { bytes: packed.bytes, ends: packed.ends, tags: partition.hash(packed) };
  const eventTimes = joinEventTimes(merged.map(({ stored }) => stored?.eventTimes));
  for (const block of merged) {
    if (block.stored !== undefined) storage.segments.pin(block.stored.file);
    removeBlock(partition, block);
  }
  const block = storage.memtable.create(partition, id, eventTimes);
  block.formerBytes = formerBytesOf(merged);
  for (const [i, { run, counter }] of records.entries()) {
    // @mutation rewrite-shifts-positions
    const moved = partOfRun(run, counter - run.counter, 1);
    storage.memtable.add(block, moved, { frames: hashed, from: i, to: i + 1 });
    if (run.placeholder !== undefined) partition.corrupt.add({ block, place: i });
    linkBlock(partition.digests.segments.edit(segmentOf(counter)), id);
  }
}

/** The `formerBytes` of the block that replaces these. */
function formerBytesOf(merged: readonly Readonly<Block>[]): number | undefined {
  if (merged.every(({ deadRecords, formerBytes }) => deadRecords === 0 && formerBytes === undefined))
    return undefined;
  return merged.reduce(
    (sum, { stored, formerBytes = Infinity }) =>
      sum + Math.min(formerBytes, stored ? storedBytesOf(stored) : 0),
    0,
  );
}
