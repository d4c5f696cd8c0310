/** The parts of a partition that the block layer uses. */

import type { BlockExtent } from '@mendlog/core';
import type { Rows } from '../tables/rows.ts';
import type { Block } from './block.ts';
import type { Frames } from './frames.ts';

/** The disk space of a stored block, and its ID. */
export interface Extent extends BlockExtent {
  readonly id: number;
}

export interface BlockOwner {
  readonly blocks: Rows<number, Block>;
  /** The encoded bytes of the blocks that are stored in the database rather than a segment file, by block ID. */
  readonly contents: Rows<number, Uint8Array>;
  /** The IDs of the small blocks that follow the partition's last large block. They are candidates for a merge. */
  smallBlocks: readonly number[];
  /** Records the disk space of a block, or that it has none. */
  setExtent(id: number, extent: Extent | undefined): void;
  /** Computes the record hash of each frame, and returns them concatenated. */
  hash(frames: Frames): Uint8Array;
}
