/**
 * Reserves disk space that new records may not use, so that checkpoints and compaction work on a full disk. Once the
 * disk runs low, zero-filled files ("parts") keep other programs from taking that space, and are deleted as maintenance
 * needs it.
 */

import { codeOf, frameAppendKeyAt, frameHasKey, frameKeyAt } from '@mendlog/core';
import type { Frames } from '../blocks/frames.ts';
import { BUCKET_BYTES } from '../indexes/append-key-runs.ts';
import type { StoreState } from '../indexes/store-state.ts';
import type { DecodedCommand } from '../journal/commands.ts';
import { zeros } from '../journal/journal-format.ts';
import type { PageUse } from '../ports/database.ts';
import type { Files } from '../ports/files.ts';
import { NO_ROWS, type RowLoad } from '../tables/tables.ts';

const PREFIX = 'reserve-';
/**
 * The names of the reserve's files. Together they take three times `checkpointBytes`: two for the journal files, and
 * one for compacting a file and for the database.
 */
export const RESERVE_FILES = Array.from({ length: 12 }, (_, i) => PREFIX + i);
const PARTS_PER_CHECKPOINT = 4;

export class DiskReserve {
  readonly #files: Files;
  readonly #state: StoreState;
  readonly #partBytes: number;
  /** The state of the database in which changed rows take the most space. */
  readonly #worstPageUse: PageUse;
  /** The size of each reserve file that exists, by name. */
  readonly #held: Map<string, number>;

  constructor(files: Files, state: StoreState) {
    this.#files = files;
    this.#state = state;
    this.#partBytes = Math.ceil(state.settings.checkpointBytes / PARTS_PER_CHECKPOINT);
    const { pageBytes } = state.tables.database.pageUse();
    this.#worstPageUse = { pageBytes, usedBytes: Number.POSITIVE_INFINITY, spareBytes: 0 };
    this.#held = new Map([...files.list()].filter(([name]) => name.startsWith(PREFIX)));
  }

  /**
   * The disk space, including the reserve, that is left for maintenance once the memtable and the changed rows are
   * written.
   */
  get roomBytes(): number {
    return this.#roomBeside(NO_ROWS);
  }

  /** Estimates by how many bytes the database grows when the changed rows, plus `more`, are written. */
  growthBytes(more: RowLoad = NO_ROWS): number {
    const { unwritten, database } = this.#state.tables;
    return growthOf(sumOfLoads(unwritten, more), database.pageUse());
  }

  /**
   * Whether records of this size, and their rows, fit on the disk without using the reserve. They count twice, because
   * they go to the journal and then to a block.
   */
  admits(bytes: number, rows: RowLoad = NO_ROWS): boolean {
    return this.#roomBeside(rows) - 2 * bytes >= RESERVE_FILES.length * this.#partBytes;
  }

  /** Whether so much space is free that any single commit fits, and `admits` need not be checked. */
  get hasPlenty(): boolean {
    const { storage, tables, settings } = this.#state;
    const unwrittenBytes = storage.memtable.bytes + growthOf(tables.unwritten, this.#worstPageUse);
    return this.#availableBytes - unwrittenBytes >= settings.plentyBytes;
  }

  /** Whether the next checkpoint counts on scarce space that another program could take. */
  get isExposed(): boolean {
    return this.#isLow && this.growthBytes() > this.#state.settings.checkpointBytes;
  }

  /**
   * Runs a write with priority over shrinking the database. If the write finds the disk full during a shrink, cancels
   * the shrink and retries the write.
   */
  async beforeShrink<Result>(write: () => Promise<Result>): Promise<Result> {
    const { database } = this.#state.tables;
    const earlier = database.runningShrink;
    try {
      return await write();
    } catch (cause) {
      const shrink = database.runningShrink ?? earlier;
      if (shrink === undefined || codeOf(cause) !== 'DISK_FULL') throw cause;
      await shrink.cancel();
      return await write();
    }
  }

  /** Whether `adjust` has anything to do. */
  get needsAdjusting(): boolean {
    return this.#isLow ? this.#missingPart() !== undefined : this.#held.size > 0;
  }

  async adjust(): Promise<void> {
    if (!this.#isLow) return await this.#release(Number.POSITIVE_INFINITY, 0);
    for (let name = this.#missingPart(); name !== undefined; name = this.#missingPart()) {
      // Count the file at its full size already, or records would be refused while it grows.
      this.#held.set(name, this.#partBytes);
      try {
        await this.#files.create(name, zeros(this.#partBytes));
      } catch {
        this.#held.set(name, 0);
        return;
      }
    }
  }

  /**
   * Tries to make `bytes` of disk space free, by cancelling a database shrink and deleting reserve files. Only the
   * journal may use the last file, so that dropping a partition works even after a checkpoint has taken all the rest.
   */
  async free(bytes: number, purpose: 'checkpoint' | 'journal' = 'checkpoint'): Promise<void> {
    if (this.#files.freeBytes() < bytes) await this.#state.tables.database.runningShrink?.cancel();
    await this.#release(bytes, purpose === 'journal' ? 0 : 1);
  }

  #roomBeside(rows: RowLoad): number {
    return this.#availableBytes - this.#state.storage.memtable.bytes - this.growthBytes(rows);
  }

  /**
   * Deletes reserve files until `bytes` are free, and no more than that, because another program could take the space.
   */
  async #release(bytes: number, partsKept: number): Promise<void> {
    for (const name of [...this.#held.keys()].slice(partsKept)) {
      if (this.#files.freeBytes() >= bytes) return;
      await this.#files.remove(name);
      this.#held.delete(name);
    }
  }

  get #availableBytes(): number {
    let bytes = this.#files.freeBytes();
    for (const held of this.#held.values()) bytes += held;
    return bytes;
  }

  get #isLow(): boolean {
    return this.#availableBytes < this.#state.settings.plentyBytes;
  }

  #missingPart(): string | undefined {
    if (this.#files.freeBytes() < this.#partBytes) return undefined;
    return RESERVE_FILES.find((name) => (this.#held.get(name) ?? 0) < this.#partBytes);
  }
}

// Estimates the disk space that changed rows take in a checkpoint. A row of 50 bytes can cost whole pages.

/** The pages that a changed row costs: its leaf, and a share of the branches above. */
const PAGES_PER_ROW = 2;
/** The size of a typical row without its key. */
const ROW_BYTES = 64;
/**
 * The file space per byte of new rows: a B-tree page split leaves pages half empty, and repeats a key in a branch page.
 */
const SPLIT_FACTOR = 2.5;
/**
 * The rows that a write changes per partition: the partition row and a block row, with two copies each, and two digest
 * rows.
 */
const ROWS_PER_GROUP = 6;

/** Estimates by how many bytes the database file may grow when these rows are committed. */
export function growthOf({ rows, bytes }: RowLoad, { pageBytes, usedBytes, spareBytes }: PageUse): number {
  const copiedBytes = Math.min(usedBytes, PAGES_PER_ROW * rows * pageBytes);
  return Math.max(0, copiedBytes + SPLIT_FACTOR * (bytes + ROW_BYTES * rows) - spareBytes);
}

/** How many rows can change within this much space. */
export function rowsFitting(bytes: number, { pageBytes }: PageUse): number {
  return Math.ceil(bytes / (PAGES_PER_ROW * pageBytes));
}

export function sumOfLoads(a: RowLoad, b: RowLoad): RowLoad {
  return { rows: a.rows + b.rows, bytes: a.bytes + b.bytes };
}

/** Estimates the number and size of the rows that a command will change. */
export function loadOf({ command, frames }: DecodedCommand): RowLoad {
  const groups = command.kind === 'apply' ? command.groups.length + command.hints.length : 1;
  return sumOfLoads(keyRowsOf(frames), { rows: ROWS_PER_GROUP * groups, bytes: 0 });
}

function keyRowsOf({ bytes, ends }: Frames): RowLoad {
  const load = { rows: 0, bytes: 0 };
  let [start, bucketAt] = [0, 0];
  for (const end of ends) {
    const at = frameAppendKeyAt(bytes, start);
    if (at > 0) {
      if (!isSameBucket(bytes, at, bucketAt)) load.rows++;
      bucketAt = at;
    } else if (frameHasKey(bytes, start)) {
      const { from, to } = frameKeyAt(bytes, start);
      load.rows++;
      load.bytes += to - from;
    }
    start = end;
  }
  return load;
}

function isSameBucket(bytes: Uint8Array, a: number, b: number): boolean {
  for (let i = 0; i < BUCKET_BYTES; i++) if (bytes[a + i] !== bytes[b + i]) return false;
  return true;
}
