/** Tracks where each block's contents are (memtable, database or segment file), and which blocks need compaction. */

import type { EngineSettings } from '../ports/checkpoint-and-block-sizes.ts';
import type { Files } from '../ports/files.ts';
import { type Block, countersOf, IN_DATABASE, isMostlyDead, type StoredBlock } from './block.ts';
import { type BlockContents, storedBytesOf } from './block-encoding.ts';
import type { BlockOwner } from './block-owner.ts';
import { type Access, BlockReader } from './block-reader.ts';
import { type Frames, joinFrames } from './frames.ts';
import { Memtable } from './memtable.ts';
import { RAW_ENCODING } from './raw-encoding.ts';
import { SegmentFiles } from './segment-files.ts';
import { SUMMARY_RULES } from './token-filter.ts';

/** A partition's small blocks are merged when it has this many in a row. */
const SMALL_BLOCKS_MAX = 8;
const NO_BLOCKS: readonly number[] = [];

export class Blocks<Owner extends BlockOwner> {
  readonly memtable: Memtable<Owner>;
  readonly segments: SegmentFiles<Owner>;
  readonly reader: BlockReader;
  /** The blocks that compaction should write again, by ID. */
  readonly toRewrite = new Map<number, Owner>();
  /**
   * Groups of underfilled compressed blocks that together would fill a block, by the ID of the first in each group.
   * They are merged at a limited rate.
   */
  readonly toMerge = new Map<number, Owner>();
  /** The blocks to verify without waiting for a scrub, by ID, because another block in the same file is damaged. */
  readonly suspects = new Map<number, Owner>();
  /** The size of the stored blocks that have live records. */
  readonly storedBytes = { compressed: 0, uncompressed: 0 };
  readonly compresses: boolean;
  readonly #settings: EngineSettings;
  readonly #inDatabase = new Map<number, Owner>();
  /** Each partition's latest series of underfilled blocks: the ID of the first, and their total frame bytes. */
  readonly #underfilled = new WeakMap<Owner, { readonly id: number; readonly bytes: number }>();
  #databaseBytes = 0;
  #isEmptyingDatabase = false;

  constructor(files: Files, settings: EngineSettings, isHeld: () => boolean, compresses: boolean) {
    this.compresses = compresses;
    const { blockBytes, cacheBytes, checkpointBytes } = settings;
    this.#settings = settings;
    this.memtable = new Memtable(blockBytes, compresses ? settings.compressedBlockBytes : undefined);
    this.segments = new SegmentFiles(files.list(), checkpointBytes / 16, isHeld);
    this.reader = new BlockReader(files, cacheBytes, (id) => this.memtable.blocks.get(id)?.encoded);
  }

  contents(owner: Owner, block: Readonly<Block>, access: Access): BlockContents {
    return this.memtable.blocks.get(block.id) ?? this.reader.contents(owner, block, access);
  }

  /** All frames of a block. Undefined if any is corrupt. */
  frames(owner: Owner, block: Readonly<Block>): Frames | undefined {
    const slices = this.memtable.blocks.get(block.id)?.slices;
    return slices === undefined ? this.reader.contents(owner, block, 'scan').all : joinFrames(slices);
  }

  /**
   * Whether a block's search summary was built by older rules, so that a rewrite would renew it. Always false with
   * compression off, when a rewrite would only expand the block.
   */
  isOutdated({ stored }: Readonly<Block>): boolean {
    return this.compresses && (stored?.summary?.rules ?? SUMMARY_RULES) < SUMMARY_RULES;
  }

  /** Counts the space that a stored block takes, and notes what is worth rewriting. */
  register(owner: Owner, block: Readonly<Block>): void {
    const { id, stored } = block;
    if (stored === undefined) return;
    const { from, to } = countersOf(block);
    const { records, formerBytes } = block;
    owner.setExtent(id, { id, from, to, bytes: storedBytesOf(stored), records, formerBytes });
    this.#count(stored, 1);
    if (stored.file !== IN_DATABASE) this.segments.add(owner, id, stored);
    else {
      this.#inDatabase.set(id, owner);
      this.#databaseBytes += storedBytesOf(stored);
    }
    if (this.isOutdated(block) || isMostlyDead(block)) this.toRewrite.set(id, owner);
    this.#trackSmall(owner, block);
    this.#trackUnderfilled(owner, block);
  }

  /** Releases a block's contents. Its disk space is reclaimed after the next checkpoint. */
  release(owner: Owner, block: Readonly<Block>): void {
    const { id, stored } = block;
    this.reader.evict(id);
    owner.setExtent(id, undefined);
    if (owner.smallBlocks.includes(id)) owner.smallBlocks = without(owner.smallBlocks, (one) => one === id);
    if (stored === undefined) this.memtable.delete(owner, block);
    else if (stored.file !== IN_DATABASE) {
      if (this.segments.release(id, { owner, stored, counter: countersOf(block).to }))
        this.#count(stored, -1);
    } else if (this.#inDatabase.delete(id)) {
      this.#count(stored, -1);
      owner.contents.delete(id);
      this.#databaseBytes -= storedBytesOf(stored);
    }
  }

  /** Queues all blocks in the same file as a damaged block for verification, unless that block is already queued. */
  suspectFileOf({ id, stored }: Readonly<Block>): void {
    if (stored === undefined || this.suspects.has(id)) return;
    const neighbours = stored.file === IN_DATABASE ? this.#inDatabase : this.segments.blocksIn(stored.file);
    for (const [other, owner] of neighbours) this.suspects.set(other, owner);
  }

  /**
   * Schedules the blocks in the database to move to a segment file, once there are enough to be worth a file. In the
   * database they are not compressed.
   */
  limitDatabase(): void {
    if (this.#databaseBytes >= this.#settings.checkpointBytes / 4) this.emptyDatabase();
  }

  emptyDatabase(): void {
    this.#isEmptyingDatabase = true;
    for (const [id, owner] of this.#inDatabase) this.toRewrite.set(id, owner);
  }

  /**
   * Decides whether a checkpoint stores the memtable in the database instead of a segment file. Call once per
   * checkpoint.
   */
  takeInlineChoice(): boolean {
    const isInline = !this.#isEmptyingDatabase && this.memtable.bytes < this.#settings.inlineBytes;
    this.#isEmptyingDatabase = false;
    return isInline;
  }

  #count(stored: StoredBlock, sign: 1 | -1): void {
    const form = stored.encoding === RAW_ENCODING.version ? 'uncompressed' : 'compressed';
    this.storedBytes[form] += sign * storedBytesOf(stored);
  }

  /**
   * Whether a compressed block is below a quarter of the full size, as happens in a partition that gets few records per
   * checkpoint. Such blocks slow down queries, which have a fixed cost per block.
   */
  isUnderfilled({ stored, frameBytes }: Readonly<Block>): boolean {
    return (
      this.compresses && stored?.summary !== undefined && frameBytes < this.#settings.compressedBlockBytes / 4
    );
  }

  #trackUnderfilled(owner: Owner, block: Readonly<Block>): void {
    const { id, bytes } = this.#underfilled.get(owner) ?? { id: block.id, bytes: 0 };
    if (block.id < id || block.frameBytes < this.#settings.smallBytes) return;
    this.#underfilled.delete(owner);
    if (!this.isUnderfilled(block)) return;
    if (bytes + block.frameBytes > 0.75 * this.#settings.compressedBlockBytes) this.toMerge.set(id, owner);
    else this.#underfilled.set(owner, { id, bytes: bytes + block.frameBytes });
  }

  #trackSmall(owner: Owner, { id, frameBytes }: Readonly<Block>): void {
    const small =
      frameBytes < this.#settings.smallBytes
        ? without(owner.smallBlocks, (other) => other === id).concat(id)
        : without(owner.smallBlocks, (earlier) => earlier < id);
    owner.smallBlocks = small.length < SMALL_BLOCKS_MAX ? small : NO_BLOCKS;
    // Queue only the first block: its rewrite also merges the small blocks that follow it.
    if (small.length >= SMALL_BLOCKS_MAX) this.toRewrite.set(Math.min(...small), owner);
  }
}

/** Each partition keeps such a list, so an empty one is shared, and no other has room to spare. */
function without(ids: readonly number[], isRemoved: (id: number) => boolean): readonly number[] {
  const kept = ids.filter((id) => !isRemoved(id));
  return kept.length === 0 ? NO_BLOCKS : kept.slice();
}
