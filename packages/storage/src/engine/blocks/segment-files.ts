/**
 * Accounts for the segment files, which hold encoded blocks and nothing else. The block rows are the only record of
 * them: a file that no row refers to is unfinished or dead.
 */

import { storedBytesOf } from '../encoding/block-encoding.js';
import type { StoredBlock } from './block.js';

export interface SegmentFile<Owner> {
  readonly number: number;
  readonly bytes: number;
  liveBytes: number;
  /** Its live blocks, by ID. */
  readonly blocks: Map<number, Owner>;
  /** A block of it could not be read, so compaction leaves it alone until a block dies. */
  isUnreadable: boolean;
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
  /** While a backup copies the files, none may be deleted. */
  readonly isHeld: () => boolean;
  readonly #files = new Map<number, SegmentFile<Owner>>();
  readonly #withDeadBytes = new Set<SegmentFile<Owner>>();
  readonly #pinned = new Set<number>();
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

  /** It counts as dead until blocks are added. */
  create(bytes: number, number = this.#lastNumber + 1): SegmentFile<Owner> {
    const file = { number, bytes, liveBytes: 0, blocks: new Map(), isUnreadable: false };
    this.#lastNumber = Math.max(this.#lastNumber, number);
    this.#files.set(number, file);
    this.#withDeadBytes.add(file);
    if (bytes < this.#smallBytes) this.#small.add(file);
    return file;
  }

  add(owner: Owner, id: number, stored: StoredBlock): void {
    const file = this.#files.get(stored.file) ?? this.create(0, stored.file);
    file.blocks.set(id, owner);
    this.#count(file, storedBytesOf(stored));
  }

  /** Returns false if it was released before. */
  release(id: number, stored: StoredBlock): boolean {
    const file = this.#files.get(stored.file);
    if (file?.blocks.delete(id) !== true) return false;
    this.#count(file, -storedBytesOf(stored));
    return true;
  }

  /** The files to delete: those without a live block. */
  dead(): SegmentFile<Owner>[] {
    return this.isHeld() ? [] : [...this.#withDeadBytes].filter(({ blocks }) => blocks.size === 0);
  }

  /** The emptiest files, so that the others have at most this many dead bytes, and small ones if there are many. */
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
    return [...new Set([...files.slice(0, last + 1), ...(small.length < SMALL_FILES_MAX ? [] : small)])];
  }

  /** Until the next checkpoint, a crash could bring back blocks of this file that no journaled command removes. */
  pin(number: number): void {
    this.#pinned.add(number);
  }

  isPinned({ number }: SegmentFile<Owner>): boolean {
    return this.#pinned.has(number);
  }

  unpinAll(): void {
    this.#pinned.clear();
  }

  forget(file: SegmentFile<Owner>): void {
    this.#files.delete(file.number);
    this.#small.delete(file);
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
