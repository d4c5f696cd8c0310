/** Sorted tables with atomic commits. Lookups use binary search, so a corrupt key hides rows as it does in LMDB. */

import { MendlogError } from '@mendlog/core';
import type { Database, RowChange, StoredRow } from '@mendlog/storage/engine';
import type { Random } from '../world/random.js';
import type { World } from '../world/world.js';
import { type DriveAccess, driveFailure, withFlippedBit } from './sim-drive.js';

export class SimDatabase {
  readonly tables = new Map<string, StoredRow[]>();
  /** A failed commit that a crash may revive. */
  #inDoubt: readonly RowChange[] = [];

  constructor(source?: SimDatabase) {
    for (const [name, rows] of source?.tables ?? []) this.tables.set(name, [...rows]);
  }

  crash({ random }: World): void {
    this.#apply(this.#inDoubt.length > 0 && random.chance(0.5) ? this.#inDoubt : []);
  }

  /** Returns the offset of the changed byte, or undefined if the table is empty. */
  flipBit(table: string, part: keyof StoredRow, random: Random): number | undefined {
    const rows = this.#rows(table);
    const at = random.below(rows.length);
    const row = rows[at];
    if (row === undefined) return undefined;
    const flipped = withFlippedBit(row[part], random);
    rows[at] = { ...row, [part]: flipped };
    return flipped.findIndex((byte, i) => byte !== row[part][i]);
  }

  port({ world, delay, fails }: DriveAccess): Database {
    return {
      get: (table, key) => {
        const [rows, at, isThere] = this.#find(table, key);
        return isThere ? rows[at]?.value : undefined;
      },
      keys: (table, from, direction) => this.#keys(table, from, direction),
      rows: (table) => this.#rows(table),
      commit: async (changes) => {
        await delay();
        if (fails()) throw driveFailure();
        if (fails()) {
          this.#inDoubt = changes;
          throw new MendlogError('WRITE_TIMEOUT', 'the disk failed during the commit');
        }
        this.#apply(changes);
        world.count('checkpoint');
        await delay();
      },
      commitSync: (changes, cleared = []) => {
        if (fails()) throw driveFailure();
        for (const table of cleared) this.tables.delete(table);
        this.#apply(changes);
      },
      close: async () => {},
    };
  }

  *#keys(table: string, from: Buffer, direction: 1 | -1): Generator<Buffer> {
    const [rows, at, isThere] = this.#find(table, from);
    for (let i = direction < 0 && !isThere ? at - 1 : at; i >= 0 && i < rows.length; i += direction)
      yield (rows[i] as StoredRow).key;
  }

  #apply(changes: readonly RowChange[]): void {
    this.#inDoubt = [];
    for (const { table, key, value } of changes) {
      const [rows, at, isThere] = this.#find(table, key);
      rows.splice(at, isThere ? 1 : 0, ...(value === undefined ? [] : [{ key, value }]));
    }
  }

  #find(table: string, key: Buffer): [rows: StoredRow[], at: number, isThere: boolean] {
    const rows = this.#rows(table);
    let low = 0;
    for (let high = rows.length; low < high; ) {
      const middle = (low + high) >> 1;
      const order = Buffer.compare((rows[middle] as StoredRow).key, key);
      if (order === 0) return [rows, middle, true];
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return [rows, low, false];
  }

  #rows(table: string): StoredRow[] {
    const rows = this.tables.get(table) ?? [];
    this.tables.set(table, rows);
    return rows;
  }
}
