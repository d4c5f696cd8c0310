/** The parts of a partition that the block layer uses. */

import type { BlockExtent } from '@mendlog/core';
import type { Rows } from '../tables/rows.ts';
import type { Block } from './block.ts';
import type { Frames } from './frames.ts';

export interface BlockOwner {
  readonly blocks: Rows<number, Block>;
  /** The encoded bytes of the blocks that are stored in the database rather than a segment file, by block ID. */
  readonly contents: Rows<number, Uint8Array>;
  /** The IDs of the small blocks that follow the partition's last large block. They are candidates for a merge. */
  readonly smallBlocks: Set<number>;
  /** The disk space of each stored block, by its ID. */
  readonly extents: Map<number, BlockExtent>;
  /** Computes the record hash of each frame, and returns them concatenated. */
  readonly hash: (frames: Frames) => Uint8Array;
}
