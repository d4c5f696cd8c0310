/**
 * Compares the segment files with the block rows. No block is read if they agree and no damage was recorded before the
 * restart.
 */

import { crc32 } from 'node:zlib';
import { type Block, livePlaces, liveRecords } from '../blocks/block.ts';
import { storedBytesOf, UNREADABLE } from '../blocks/block-encoding.ts';
import { type SegmentFile, segmentName } from '../blocks/segment-files.ts';
import { findRecord, frameOf } from '../indexes/find-records.ts';
import { allValues } from '../indexes/metadata.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';
import type { Files } from '../ports/files.ts';

/** Marks the records that are still corrupt in the blocks that were damaged before a restart. */
export function markRemembered({ documents, partitions }: StoreState): void {
  const checked = new Set<number>();
  for (const { partition: name, versions } of allValues(documents.corrupt).flat()) {
    const partition = partitions.get(name);
    for (const version of versions) {
      const { block } = (partition && findRecord(partition, version)) ?? {};
      if (partition === undefined || block === undefined || checked.has(block.id)) continue;
      checked.add(block.id);
      markBlock(partition, block);
    }
  }
}

/** Marks the records beyond the end of files that are missing or truncated. Returns whether that is new damage. */
export function markCutOff(
  { storage }: StoreState,
  sizeOf: (file: SegmentFile<Partition>) => number,
): boolean {
  let isNew = false;
  for (const file of storage.segments.all().filter((one) => sizeOf(one) < one.bytesMin))
    for (const [id, partition] of file.blocks) {
      const block = partition.blocks.get(id);
      const { blocks: damaged } = partition.corrupt;
      if (block?.stored === undefined || damaged.has(id)) continue;
      if (block.stored.offset + storedBytesOf(block.stored) > sizeOf(file)) markBlock(partition, block);
      isNew ||= damaged.has(id);
    }
  return isNew;
}

/** The files that no block row refers to. They are leftovers of a crash, unless the database is outdated. */
export function unreferencedFiles({ storage }: StoreState): string[] {
  return storage.segments
    .all()
    .filter(({ blocks, bytes }) => blocks.size === 0 && bytes > 0)
    .map(({ number }) => segmentName(number));
}

/**
 * Returns the segment files whose names an outdated database refers to, but which have since been reused for other
 * blocks. Only the highest numbers are ever reused, so the search ends at the first file that matches its block rows.
 */
export function reusedFiles({ storage }: StoreState, files: Files): string[] {
  const reused: string[] = [];
  for (const { number, bytes, blocks } of storage.segments.all().sort((a, b) => b.number - a.number)) {
    const [[id = 0, partition] = []] = blocks;
    const stored = partition?.blocks.get(id)?.stored;
    if (stored === undefined || bytes === 0) continue;
    if (crc32(files.read(segmentName(number), stored.offset, stored.bytes)) === stored.checksum) break;
    reused.push(segmentName(number));
  }
  return reused;
}

function markBlock(partition: Partition, block: Readonly<Block>): void {
  const { storage, corrupt, visible } = partition;
  storage.reader.evict(block.id);
  if (storage.contents(partition, block, 'scan') === UNREADABLE)
    corrupt.addPlaces(block, livePlaces(block, visible));
  else for (const record of liveRecords(block, visible)) frameOf(partition, record, 'scan');
}
