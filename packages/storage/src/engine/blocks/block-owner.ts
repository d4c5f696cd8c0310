/** A partition, as far as its blocks are concerned. */

import type { BlockExtent } from '@mendlog/core';
import type { Frames } from '../encoding/frames.js';
import type { Rows } from '../tables/rows.js';
import type { Block } from './block.js';

export interface BlockOwner {
  readonly blocks: Rows<number, Block>;
  /** The encoded blocks that are stored in the database. */
  readonly contents: Rows<number, Uint8Array>;
  /** The small blocks after its last large one. */
  readonly smallBlocks: Set<number>;
  /** The disk space of each stored block, by its ID. */
  readonly extents: Map<number, BlockExtent>;
  /** Returns the record hashes. */
  readonly hash: (frames: Frames) => Uint8Array;
}
