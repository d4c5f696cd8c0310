/** Divides the blocks of a checkpoint among files. */

import type { Block } from '../blocks/block.ts';
import { type EncodedBlock, storedBytesOf } from '../blocks/block-encoding.ts';
import type { Partition } from '../indexes/partition.ts';
import type { EngineSettings } from '../ports/checkpoint-and-block-sizes.ts';

export interface PendingBlock {
  readonly partition: Partition;
  readonly block: Readonly<Block>;
}

export type EncodedPending = PendingBlock & EncodedBlock;

/** A partition with this share of a checkpoint gets files of its own, which a trim deletes without copying. */
const OWN_FILE_SHARE = 1 / 8;

export function placeBlocks(
  blocks: readonly EncodedPending[],
  { checkpointBytes }: EngineSettings,
): EncodedPending[][] {
  const byPartition = Map.groupBy(blocks, ({ partition }) => partition);
  const bytesOf = (own: readonly EncodedPending[]): number =>
    own.reduce((sum, { format }) => sum + storedBytesOf(format), 0);
  const isLarge = (own: readonly EncodedPending[]): boolean =>
    bytesOf(own) >= OWN_FILE_SHARE * checkpointBytes;
  const streams = [...byPartition.values()].filter(isLarge);
  const shared = [...byPartition.values()].filter((own) => !isLarge(own)).flat();
  // Limit each file's size, because the reserved disk space must be enough to compact any one file.
  return [...streams, shared].flatMap((stream) =>
    inParts(stream, checkpointBytes / 2, ({ format }) => storedBytesOf(format)),
  );
}

/** Splits a list into consecutive parts. A part ends with the item that brings its size to `partSize` or more. */
export function inParts<Item>(
  items: readonly Item[],
  partSize: number,
  sizeOf: (item: Item) => number,
): Item[][] {
  const parts: Item[][] = [];
  let size = partSize;
  for (const item of items) {
    if (size >= partSize) {
      parts.push([]);
      size = 0;
    }
    parts.at(-1)?.push(item);
    size += sizeOf(item);
  }
  return parts;
}
