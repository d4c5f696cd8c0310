/**
 * A simulated database: sorted tables with atomic commits. Lookups use binary search, so a corrupt key hides rows as it
 * does in LMDB.
 */

import { MendlogError } from '@mendlog/core';
import type { DatabaseFile, RowChange, StoredRow } from '@mendlog/storage/engine';
import type { Random } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { type DriveAccess, driveFailure, withFlippedBit } from './sim-drive.ts';
import type { SimFiles } from './sim-files.ts';

const PAGE_BYTES = 128;

export class SimDatabase {
  readonly tables = new Map<string, StoredRow[]>();
  /** The blocks and hinted records whose rows were deleted or replaced, which stay in free pages. */
  freed: Buffer[] = [];
  /** The changes of a failed commit, which may still turn out to be on disk after a crash. */
  #inDoubt: readonly RowChange[] = [];
  /** Whether the copy that a shrink makes takes all the free space of the disk, as a large one would. */
  hasLargeCopies = false;
  #copy: SimDatabase | undefined;
  /** The file that a shrink has replaced, while a crash may bring it back. */
  #replaced: SimDatabase | undefined;
  #unusedBytes = 0;

  constructor(source?: SimDatabase) {
    if (source !== undefined) this.#takeRows(source);
  }

  crash(world: World): void {
    const random = world.randomOf('drive');
    if (this.#replaced !== undefined && random.chance(0.5)) this.#takeRows(this.#replaced);
    this.#replaced = undefined;
    this.#copy = undefined;
    this.#apply(this.#inDoubt.length > 0 && random.chance(0.5) ? this.#inDoubt : []);
  }

  /**
   * Flips one bit in the key or value of a random row. Returns the offset of the changed byte, or undefined if the
   * table is empty.
   */
  flipBit(table: string, part: keyof StoredRow, random: Random): number | undefined {
    const rows = this.#rows(table);
    const at = random.below(rows.length);
    const row = rows[at];
    if (row === undefined) return undefined;
    const flipped = withFlippedBit(row[part], random);
    rows[at] = { ...row, [part]: flipped };
    return flipped.findIndex((byte, i) => byte !== row[part][i]);
  }

  port(access: DriveAccess, files: SimFiles, event = 'checkpoint'): DatabaseFile {
    const { world, condition, delay, fails } = access;
    const isReplaceable = (): boolean => this.#inDoubt.length === 0;
    return {
      get isReplaceable() {
        return isReplaceable();
      },
      rowCount: (table) => this.#rows(table).length,
      // The database reports unlimited spare space: only a shrink's copy competes with the files for disk space.
      pageUse: () => ({ pageBytes: PAGE_BYTES, usedBytes: 0, spareBytes: Number.POSITIVE_INFINITY }),
      space: () => ({
        pageBytes: PAGE_BYTES,
        usedBytes: this.#usedBytes,
        unusedBytes: this.#unusedBytes,
        diskFreeBytes: files.freeBytes(condition),
      }),
      createCopy: async () => {
        await delay();
        if (fails()) throw driveFailure();
        this.#copy = new SimDatabase();
        files.takenBytes = this.hasLargeCopies ? files.capacityBytes : this.#usedBytes;
        return this.#copy.port(access, files, 'commit to a copy');
      },
      replaceWithCopy: async (signal) => {
        await delay();
        signal.throwIfAborted();
        if (fails()) throw driveFailure();
        if (this.#copy === undefined || !isReplaceable()) return false;
        this.#replaced = new SimDatabase(this);
        this.#takeRows(this.#copy);
        this.#unusedBytes = 0;
        world.count('database shrunk');
        await delay();
        this.#replaced = undefined;
        return true;
      },
      // Lets a wipe clear the free pages on simulated nodes, which run without a ShrinkingDatabase.
      dropFreePages: async () => {
        await delay();
        this.freed = [];
      },
      removeCopy: async () => {
        await delay();
        this.#copy = undefined;
        files.takenBytes = 0;
      },
      get: (table, key) => {
        const [rows, at, isThere] = this.#find(table, key);
        return isThere ? rows[at]?.value : undefined;
      },
      keys: (table, from, direction) => this.#keys(table, from, direction),
      rows: (table, from) => this.#rows(table).slice(from && this.#find(table, from)[1]),
      commit: async (changes) => {
        await delay();
        if (fails('commit')) throw driveFailure();
        if (fails('commit in doubt')) {
          this.#inDoubt = changes;
          throw new MendlogError('WRITE_TIMEOUT', 'the disk failed during the commit');
        }
        this.#apply(changes);
        world.count(event);
        if (this.#copy !== undefined) world.count('checkpoint during a shrink');
        await delay();
      },
      commitSync: (changes, cleared = []) => {
        if (fails('synchronous commit')) throw driveFailure();
        for (const table of cleared) this.tables.delete(table);
        this.#apply(changes);
      },
      close: async () => {},
    };
  }

  get #usedBytes(): number {
    return [...this.tables.values()]
      .flat()
      .reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  }

  #takeRows(source: SimDatabase): void {
    this.freed = [...source.freed];
    this.tables.clear();
    for (const [name, rows] of source.tables) this.tables.set(name, [...rows]);
  }

  *#keys(table: string, from: Buffer, direction: 1 | -1): Generator<Buffer> {
    const [rows, at, isThere] = this.#find(table, from);
    for (let i = direction < 0 && !isThere ? at - 1 : at; i >= 0 && i < rows.length; i += direction)
      yield (rows[i] as StoredRow).key;
  }

  #apply(changes: readonly RowChange[]): void {
    this.#inDoubt = [];
    this.#replaced = undefined;
    for (const { table, key, value } of changes) {
      const [rows, at, isThere] = this.#find(table, key);
      if (isThere && value === undefined) this.#unusedBytes += PAGE_BYTES;
      if (isThere && table === 'contents') this.freed.push((rows[at] as StoredRow).value);
      rows.splice(at, isThere ? 1 : 0, ...(value === undefined ? [] : [{ key, value }]));
    }
  }

  #find(table: string, key: Buffer): [rows: StoredRow[], at: number, isThere: boolean] {
    const rows = this.#rows(table);
    let low = 0;
    for (let high = rows.length; low < high;) {
      const middle = (low + high) >> 1;
      const order = Buffer.compare((rows[middle] as StoredRow).key, key);
      if (order === 0) return [rows, middle, true];
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return [rows, low, false];
  }

  #rows(table: string): StoredRow[] {
    return this.tables.getOrInsert(table, []);
  }
}
