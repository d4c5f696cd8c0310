/** The blocks that no checkpoint has written yet. Their contents are views of the journal's commands. */

import { frameTimeAt, itemAt, itemStart, lowerBound } from '@mendlog/core';
import { addRun, addWriteTime, type Block, emptyBlock, partOfRun, type Run } from './block.ts';
import type { BlockContents, EncodedBlock } from './block-encoding.ts';
import type { BlockOwner } from './block-owner.ts';
import { isBinary, isWorthCompressing } from './compress-blocks.ts';
import { type FrameSlice, type HashedFrames, joinFrames, sliceBytes, tagAt } from './frames.ts';
import { RAW_RECORD_BYTES } from './raw-encoding.ts';

/**
 * The record count at which an uncompressed block ends, which limits the size of its database row if records are tiny.
 * A compressed block has at most this many runs.
 */
export const BLOCK_RECORDS_MAX = 2048;
export const COMPRESSED_RECORDS_MAX = 8192;

export class MemoryBlock<Owner> implements BlockContents {
  readonly owner: Owner;
  readonly slices: {
    readonly frames: HashedFrames;
    readonly from: number;
    to: number;
    readonly place: number;
  }[] = [];
  readonly directory = this;
  /** The encoded block. Set if another replica sent it in that form, or once it has been compressed. */
  encoded: EncodedBlock | undefined;
  /** Packed bounds on the records' event times, inherited from the blocks that this one replaces in a rewrite. */
  readonly eventTimes: Uint8Array | undefined;
  /** The block's background compression. Set once that has begun. */
  compressing: Promise<unknown> | undefined;
  /** Whether the block will be compressed, and so may grow larger. */
  isLarge = false;
  /** Whether the block continues a large one that is full. */
  followsLarge = false;
  /** Whether no record has been added since the last call of `Memtable.closeIdle`. */
  isIdle = false;

  constructor(owner: Owner, eventTimes: Uint8Array | undefined) {
    this.owner = owner;
    this.eventTimes = eventTimes;
  }

  add({ frames, from, to }: FrameSlice): void {
    const last = this.slices.at(-1);
    this.isIdle = false;
    if (last?.frames === frames && last.to === from) last.to = to;
    else
      this.slices.push({
        frames,
        from,
        to,
        place: last === undefined ? 0 : last.place + last.to - last.from,
      });
  }

  frame(place: number): Uint8Array {
    const slice = this.#sliceOf(place);
    return itemAt(slice.frames, slice.from + place - slice.place);
  }

  tag(place: number): Uint8Array {
    const slice = this.#sliceOf(place);
    return tagAt(slice.frames.tags, slice.from + place - slice.place);
  }

  bytes(place: number): number {
    return this.frame(place).length;
  }

  #sliceOf(place: number): PlacedSlice {
    const { slices } = this;
    return slices[
      lowerBound(slices.length, (i) => (slices[i] as PlacedSlice).place <= place) - 1
    ] as PlacedSlice;
  }
}

type PlacedSlice = FrameSlice & { readonly place: number };

export class Memtable<Owner extends BlockOwner> {
  readonly blocks = new Map<number, MemoryBlock<Owner>>();
  /** The approximate disk space that the memtable's blocks will take without compression. */
  bytes = 0;
  /** The IDs of large blocks that are full, and so can be compressed ahead of their checkpoint. */
  readonly full: number[] = [];
  /** Each partition's open block, to which its next records are appended. */
  readonly #open = new Map<Owner, Block>();
  readonly #blockBytes: number;
  readonly #compressedBytes: number | undefined;

  /** Takes the size limits of an uncompressed and a compressed block. The latter is undefined if compression is off. */
  constructor(blockBytes: number, compressedBytes: number | undefined) {
    this.#blockBytes = blockBytes;
    this.#compressedBytes = compressedBytes;
  }

  openBlock(owner: Owner): Readonly<Block> | undefined {
    return this.#open.get(owner);
  }

  /** Adds as much of a run as one block takes, and at least one record. */
  append(owner: Owner, run: Run, { frames, from, to }: FrameSlice): { block: number; added: FrameSlice } {
    let block = this.#open.get(owner);
    let room = block === undefined ? 0 : this.#roomIn(block);
    if (block === undefined || room <= 0) {
      room = this.#blockBytes;
      const large = block !== undefined && this.blocks.get(block.id)?.isLarge ? block.id : undefined;
      if (large !== undefined) this.full.push(large);
      block = this.create(owner, run.position);
      (this.blocks.get(block.id) as MemoryBlock<Owner>).followsLarge = large !== undefined;
      this.#open.set(owner, block);
    }
    const fullAt = itemStart(frames, from) + room;
    const records = 1 + lowerBound(to - from - 1, (i) => (frames.ends[from + i] as number) < fullAt);
    const added = { frames, from, to: from + records };
    this.add(block, partOfRun(run, 0, records), added);
    return { block: block.id, added };
  }

  /**
   * Returns how many more bytes fit in an open block. The limit is higher if the block will be compressed, which is
   * decided from its most recent records.
   */
  #roomIn({ id, frameBytes, records, runs }: Readonly<Block>): number {
    if (frameBytes < this.#blockBytes && records < BLOCK_RECORDS_MAX) return this.#blockBytes - frameBytes;
    const contents = this.blocks.get(id);
    if (this.#compressedBytes === undefined || contents === undefined) return 0;
    const last = contents.slices.slice(-1);
    contents.isLarge ||= !isBinary(last) && isWorthCompressing(joinFrames(last));
    return contents.isLarge && records < COMPRESSED_RECORDS_MAX && runs.length < BLOCK_RECORDS_MAX
      ? this.#compressedBytes - frameBytes
      : 0;
  }

  create(owner: Owner, id: number, eventTimes?: Uint8Array): Block {
    const block = emptyBlock(id);
    owner.blocks.set(id, block);
    this.blocks.set(id, new MemoryBlock(owner, eventTimes));
    return block;
  }

  /** Adds a run of records to a block. All records of the slice must have the same write time. */
  add(block: Block, run: Run, slice: FrameSlice): void {
    addWriteTime(block, run, frameTimeAt(slice.frames.bytes, itemStart(slice.frames, slice.from)));
    this.bytes += sliceBytes(slice) + RAW_RECORD_BYTES * run.records;
    this.blocks.get(block.id)?.add(slice);
    addRun(block, run, sliceBytes(slice));
  }

  /** Closes a partition's open block, so that its next record starts a new one. */
  close(owner: Owner): void {
    this.#open.delete(owner);
  }

  /**
   * Keeps the encoded form of a block that another replica has sent, so that it is not compressed again. Call `close`,
   * add the block's records, then call this. Does nothing unless the open block has exactly that many records.
   */
  keepEncoding(owner: Owner, records: number, encoded: EncodedBlock): void {
    const block = this.#open.get(owner);
    const contents = block?.records === records ? this.blocks.get(block.id) : undefined;
    if (contents === undefined) return;
    contents.encoded = encoded;
    this.close(owner);
  }

  /**
   * Counts as full each block that is large or follows a large one, if it has received no record since the last call.
   * Searches then need not parse its records until the next checkpoint.
   */
  closeIdle(): void {
    for (const [owner, { id }] of this.#open) {
      const contents = this.blocks.get(id);
      if (!(contents?.isLarge || contents?.followsLarge)) continue;
      if (contents.isIdle) {
        this.full.push(id);
        this.close(owner);
      }
      contents.isIdle = true;
    }
  }

  /** Closes all open blocks, so that later records go to new ones. */
  seal(): void {
    this.#open.clear();
    this.full.length = 0;
  }

  delete(owner: Owner, { id, records, frameBytes }: Readonly<Block>): void {
    if (this.blocks.delete(id)) this.bytes -= frameBytes + RAW_RECORD_BYTES * records;
    if (this.#open.get(owner)?.id === id) this.#open.delete(owner);
  }
}
