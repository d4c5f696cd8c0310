/**
 * Tracks the live and dead bytes of the segment files, which hold encoded blocks and nothing else. Only the block rows
 * in the database say what a file contains: a file that no row refers to is unfinished or dead, unless the database is
 * outdated (check-segment-files.ts).
 */

import type { StoredBlock } from './block.ts';
import { storedBytesOf } from './block-encoding.ts';

export interface SegmentFile<Owner> {
  readonly number: number;
  readonly bytes: number;
  liveBytes: number;
  /** The minimum size of the file: the end offset of its last known block. A shorter file was truncated. */
  bytesMin: number;
  /** The owners of the file's live blocks, by block ID. */
  readonly blocks: Map<number, Owner>;
  /**
   * Set if a block of the file could not be read. Compaction then skips the file until one of its blocks is released.
   */
  isUnreadable: boolean;
}

/** A block that was released from its file: its partition, its former location, and its highest counter. */
interface Release<Owner> {
  readonly owner: Owner;
  readonly stored: StoredBlock;
  readonly counter: number;
}

const SMALL_FILES_MAX = 16;
const NAME = /^(\d+)\.segment$/;

export function segmentName(number: number): string {
  return `${String(number).padStart(10, '0')}.segment`;
}

export function isSegmentName(name: string): boolean {
  return NAME.test(name);
}

export class SegmentFiles<Owner> {
  liveBytes = 0;
  /** Whether a backup is copying the files. If so, none may be deleted. */
  readonly isHeld: () => boolean;
  readonly #files = new Map<number, SegmentFile<Owner>>();
  readonly #withDeadBytes = new Set<SegmentFile<Owner>>();
  /** The files that a wipe waits for. They are compacted however few dead bytes they have. */
  readonly #toWipe = new Set<SegmentFile<Owner>>();
  readonly #pinned = new Set<number>();
  /** The releases of blocks that no checkpoint has committed, oldest first. */
  readonly #releases: Release<Owner>[] = [];
  readonly #small = new Set<SegmentFile<Owner>>();
  readonly #smallBytes: number;
  #lastNumber = 0;

  constructor(sizes: ReadonlyMap<string, number>, smallBytes: number, isHeld: () => boolean) {
    this.isHeld = isHeld;
    this.#smallBytes = smallBytes;
    for (const [name, bytes] of sizes) {
      const number = NAME.exec(name)?.[1];
      if (number !== undefined) this.create(bytes, Number(number));
    }
  }

  /** Registers a file, which counts as dead until blocks are added. */
  create(bytes: number, number = this.#lastNumber + 1): SegmentFile<Owner> {
    const file = { number, bytes, liveBytes: 0, bytesMin: 0, blocks: new Map(), isUnreadable: false };
    this.#lastNumber = Math.max(this.#lastNumber, number);
    this.#files.set(number, file);
    this.#withDeadBytes.add(file);
    if (bytes < this.#smallBytes) this.#small.add(file);
    return file;
  }

  add(owner: Owner, id: number, stored: StoredBlock): void {
    const file = this.#files.get(stored.file) ?? this.create(0, stored.file);
    file.blocks.set(id, owner);
    file.bytesMin = Math.max(file.bytesMin, stored.offset + storedBytesOf(stored));
    this.#count(file, storedBytesOf(stored));
  }

  /** Counts a block's bytes in its file as dead. Returns false if the block was already released. */
  release(id: number, release: Release<Owner>): boolean {
    const { stored } = release;
    const file = this.#files.get(stored.file);
    if (file?.blocks.delete(id) !== true) return false;
    this.#releases.push(release);
    this.#count(file, -storedBytesOf(stored));
    return true;
  }

  all(): SegmentFile<Owner>[] {
    return [...this.#files.values()];
  }

  blocksIn(number: number): ReadonlyMap<number, Owner> {
    return this.#files.get(number)?.blocks ?? new Map();
  }

  /** The files to delete: those without a live block. */
  dead(): SegmentFile<Owner>[] {
    return this.isHeld() ? [] : [...this.#withDeadBytes].filter(({ blocks }) => blocks.size === 0);
  }

  /**
   * Returns the dead files that may be deleted before the next checkpoint: those whose blocks released since the last
   * checkpoint were all trimmed. After a crash, a replay can trim a record without reading it. But it finds an
   * overwritten record by its key, and needs the blocks to rebuild a corrupt key table.
   */
  trimmed(isTrimmed: (owner: Owner, counter: number) => boolean): SegmentFile<Owner>[] {
    const needed = new Set(this.#pinned);
    for (const { owner, stored, counter } of this.#releases)
      if (!isTrimmed(owner, counter)) needed.add(stored.file);
    return this.dead().filter(({ number }) => !needed.has(number));
  }

  /**
   * Selects the files to compact: those that a wipe waits for, the emptiest ones until the rest have at most
   * `deadBytesMax` dead bytes, and the small ones if there are many.
   */
  toCompact(deadBytesMax: number): SegmentFile<Owner>[] {
    if (this.isHeld()) return [];
    const files = [...this.#withDeadBytes].filter(isMovable);
    files.sort((a, b) => a.liveBytes / a.bytes - b.liveBytes / b.bytes);
    let deadBytes = 0;
    const last = files.findLastIndex(({ bytes, liveBytes }) => {
      deadBytes += bytes - liveBytes;
      return deadBytes > deadBytesMax;
    });
    const small = [...this.#small].filter(isMovable);
    return [
      ...new Set([
        ...this.toWipe().filter(isMovable),
        ...files.slice(0, last + 1),
        ...(small.length < SMALL_FILES_MAX ? [] : small),
      ]),
    ];
  }

  /**
   * Marks the files that a wipe must compact: those with dead bytes, and truncated ones, whose dead bytes are unknown.
   */
  markForWipe(): void {
    for (const file of this.#files.values())
      if (this.#withDeadBytes.has(file) || (file.bytes > 0 && file.bytes < file.bytesMin))
        this.#toWipe.add(file);
  }

  /**
   * Returns the files that are marked for a wipe and still exist. A file that only looked dead because it was being
   * written is unmarked once all of it is live.
   */
  toWipe(): SegmentFile<Owner>[] {
    for (const file of this.#toWipe)
      if (!this.#withDeadBytes.has(file) && file.bytes >= file.bytesMin) this.#toWipe.delete(file);
    return [...this.#toWipe];
  }

  /**
   * Keeps a file from being deleted before the next checkpoint. Until then, a crash could bring back blocks of this
   * file that no journaled command removes.
   */
  pin(number: number): void {
    this.#pinned.add(number);
  }

  /**
   * Call when a checkpoint takes its snapshot of the rows. Returns a function to call if the checkpoint commits, which
   * clears the pins and the releases that the snapshot covers.
   */
  beginCheckpoint(): () => void {
    const { length } = this.#releases;
    return () => {
      this.#releases.splice(0, length);
      this.#pinned.clear();
    };
  }

  forget(file: SegmentFile<Owner>): void {
    this.#files.delete(file.number);
    this.#small.delete(file);
    this.#toWipe.delete(file);
    this.#withDeadBytes.delete(file);
  }

  #count(file: SegmentFile<Owner>, bytes: number): void {
    this.liveBytes += bytes;
    file.liveBytes += bytes;
    file.isUnreadable = false;
    if (file.liveBytes < file.bytes || file.blocks.size === 0) this.#withDeadBytes.add(file);
    else this.#withDeadBytes.delete(file);
  }
}

function isMovable({ blocks, isUnreadable }: SegmentFile<unknown>): boolean {
  return blocks.size > 0 && !isUnreadable;
}
