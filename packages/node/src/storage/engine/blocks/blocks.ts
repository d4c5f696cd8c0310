/** Where the contents of all blocks are: in the memtable, the database or a segment file. */

import type { BlockContents } from '../encoding/block-encoding.js';
import type { EngineSettings } from '../ports/engine-settings.js';
import type { Files } from '../ports/files.js';
import { type Block, IN_DATABASE, isMostlyDead } from './block.js';
import type { BlockOwner } from './block-owner.js';
import { type Access, BlockReader } from './block-reader.js';
import { Memtable } from './memtable.js';
import { SegmentFiles } from './segment-files.js';

export class Blocks<Owner extends BlockOwner> {
  readonly memtable: Memtable<Owner>;
  readonly segments: SegmentFiles<Owner>;
  readonly reader: BlockReader;
  /** The blocks that compaction should write again, by ID. */
  readonly toRewrite = new Map<number, Owner>();

  constructor(files: Files, { blockBytes, cacheBytes }: EngineSettings) {
    this.memtable = new Memtable(blockBytes);
    this.segments = new SegmentFiles(files.list());
    this.reader = new BlockReader(files, cacheBytes);
  }

  contents(owner: Owner, block: Readonly<Block>, access: Access): BlockContents {
    return this.memtable.blocks.get(block.id) ?? this.reader.contents(owner, block, access);
  }

  /** Counts the space that a stored block takes. */
  register(owner: Owner, block: Readonly<Block>): void {
    const { id, stored, frameBytes } = block;
    if (stored?.file === IN_DATABASE) owner.smallBlocks.set(id, frameBytes);
    else if (stored !== undefined) this.segments.add(owner, id, stored);
    if (isMostlyDead(block)) this.toRewrite.set(id, owner);
  }

  /** Gives up a block's contents. Space on disk is reclaimed after the next checkpoint. */
  release(owner: Owner, block: Readonly<Block>): void {
    const { id, stored } = block;
    this.reader.evict(id);
    if (stored === undefined) this.memtable.delete(owner, block);
    else if (stored.file !== IN_DATABASE) this.segments.release(id, stored);
    else {
      owner.contents.delete(id);
      owner.smallBlocks.delete(id);
    }
  }
}
