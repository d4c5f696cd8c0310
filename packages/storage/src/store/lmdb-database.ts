/** The Database port on an LMDB environment. */

import { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MendlogError, messageOf } from '@mendlog/core';
import { diskError } from '../disk/disk-errors.ts';
import type { DiskWatch } from '../disk/disk-watch.ts';
import type { DatabaseFile, DatabaseSpace, PageUse, RowChange, StoredRow } from '../engine/ports/database.ts';
import { isIntactRow, TABLE_NAMES, TABLES, type TableSchema } from '../engine/tables/schema.ts';
import { Environment } from '../lmdb/environment.ts';
import { openLmdb } from '../lmdb/open-lmdb.ts';
import type { Table } from '../lmdb/table.ts';
import { corruptionIn } from '../lmdb/validate-file.ts';
import type { LmdbSchema, TableChecks } from '../lmdb/validate-pages.ts';
import { SALVAGE_FOLDER, salvageTables } from './salvage-tables.ts';

/** The name of the table whose one row is rewritten to test whether a failed disk accepts writes again. */
const PROBE_TABLE = 'probe';
const SECOND_COPIES = new Set(Object.values(TABLES).flatMap(({ copies }) => copies.slice(1)));
const ALL_TABLES = [...TABLE_NAMES, PROBE_TABLE];
const PROBE = Buffer.from('probe');

interface DatabaseOptions {
  readonly watch?: DiskWatch | undefined;
  readonly onRepair?: ((what: string) => void) | undefined;
}

export class LmdbDatabase implements DatabaseFile {
  readonly isVerified: boolean;
  readonly mayHideRows: boolean;
  readonly #environment: Environment;
  readonly #copyFolder: string;
  readonly #tables = new Map<string, Table<Buffer, Buffer>>();

  /**
   * Verifies and opens the database. Throws LOG_DAMAGED if the file has pages that LMDB would crash on, and their rows
   * cannot be recovered from the other tables.
   */
  constructor(folder: string, { watch, onRepair }: DatabaseOptions = {}) {
    this.#copyFolder = join(folder, 'shrinking');
    // Delete any copy that an interrupted shrink or repair has left.
    for (const copy of [this.#copyFolder, join(folder, SALVAGE_FOLDER)])
      rmSync(copy, { recursive: true, force: true });
    const schemaOf = (checks: TableChecks): LmdbSchema => new Map(ALL_TABLES.map((name) => [name, checks]));
    const corruptionBy = (checks: TableChecks): unknown => corruptionIn(folder, schemaOf(checks));
    const { isVerified, sample } = verifyRows(folder);
    this.isVerified = isVerified;
    this.mayHideRows = !this.isVerified && corruptionBy({ isOrdered: true }) !== undefined;
    const cause = this.mayHideRows ? corruptionBy({}) : undefined;
    if (cause !== undefined) {
      if (!salvageTables(folder, schemaOf({})))
        throw new MendlogError('LOG_DAMAGED', `the log in ${folder} is damaged: ${messageOf(cause)}`, {
          cause,
        });
      onRepair?.(`${messageOf(cause)}; its tables were copied to a new file`);
    }
    this.#environment = new Environment(folder, { watch, touch: () => this.#touch() });
    for (const name of ALL_TABLES)
      this.#tables.set(name, this.#environment.table({ name, keyEncoding: 'binary', encoding: 'binary' }));
    if (sample === undefined || this.#reads(sample)) return;
    void this.#environment.close();
    throw new MendlogError(
      'BAD_CONFIG',
      `${folder} is intact, but LMDB misreads it: is a second copy of the package lmdb loaded in this process?`,
    );
  }

  /**
   * Whether LMDB correctly reads back a row that is known to be in the file. Two installed copies of lmdb-js can share
   * one native library, and then garble each other's keys.
   */
  #reads({ key, value }: StoredRow): boolean {
    const [table] = TABLES.metadata.copies;
    const [first] = this.keys(table, key, 1);
    const stored = this.get(table, key);
    return (
      first?.equals(key) === true && stored !== undefined && value.equals(stored.subarray(0, stored.length))
    );
  }

  get(table: string, key: Buffer): Buffer | undefined {
    return this.#table(table).getBinaryFast(key);
  }

  keys(table: string, start: Buffer, direction: 1 | -1): Iterable<Buffer> {
    return this.#table(table).getKeys({ start, reverse: direction < 0 });
  }

  rows(table: string, start: Buffer = Buffer.alloc(1)): Iterable<StoredRow> {
    return this.#table(table).getRange({ start });
  }

  rowCount(table: string): number {
    return (this.#table(table).getStats() as { entryCount: number }).entryCount;
  }

  async commit(changes: readonly RowChange[]): Promise<void> {
    await this.#environment.commit(() => this.#apply(changes));
    // Commit again, so that LMDB's previous snapshot has these rows too. Salvage falls back to that snapshot if the
    // latest meta page or table of tables is corrupt.
    await this.#environment.commit(() => this.#touch()).catch(() => {});
  }

  commitSync(changes: readonly RowChange[], cleared: readonly string[] = []): void {
    try {
      this.#environment.commitSync(() => {
        for (const table of cleared) this.#table(table).clearSync();
        this.#apply(changes);
      });
      this.#environment.commitSync(() => this.#touch());
    } catch (cause) {
      throw diskError(cause, this.#environment.path);
    }
  }

  pageUse(): PageUse {
    return this.#environment.pageUse();
  }

  space(): DatabaseSpace {
    return this.#environment.space();
  }

  get isReplaceable(): boolean {
    return this.#environment.isReplaceable;
  }

  async createCopy(): Promise<DatabaseFile> {
    // Create the tables without a flush, because that commits on this thread, which must not wait for the disk. The
    // copy's first step flushes them.
    const root = openLmdb(this.#copyFolder, { noSync: true });
    try {
      for (const name of ALL_TABLES) root.openDB({ name, keyEncoding: 'binary' });
    } finally {
      await root.close();
    }
    return new LmdbDatabase(this.#copyFolder);
  }

  replaceWithCopy(signal: AbortSignal): Promise<boolean> {
    return this.#environment.replaceWith(this.#copyFolder, signal);
  }

  removeCopy(): Promise<void> {
    return rm(this.#copyFolder, { recursive: true, force: true });
  }

  /** Copies a snapshot into an existing directory. */
  copyTo(folder: string, signal?: AbortSignal): Promise<void> {
    return this.#environment.copyTo(folder, signal);
  }

  close(): Promise<void> {
    return this.#environment.close();
  }

  #touch(): void {
    this.#table(PROBE_TABLE).put(PROBE, PROBE);
  }

  #apply(changes: readonly RowChange[]): void {
    // Write the second copies after all first copies, since LMDB allocates pages in write order. If the two copies of a
    // row were adjacent, one bad spot on the disk could destroy both.
    for (const isSecond of [false, true])
      for (const { table, key, value } of changes.filter(
        (change) => SECOND_COPIES.has(change.table) === isSecond,
      ))
        if (value === undefined) this.#table(table).remove(key);
        else this.#table(table).put(key, value);
  }

  #table(name: string): Table<Buffer, Buffer> {
    const table = this.#tables.get(name);
    if (table === undefined) throw new TypeError(`unknown table ${name}`);
    return table;
  }
}

/** Checks the pages and the rows in one pass, which is all that a healthy file needs. */
function verifyRows(folder: string): { isVerified: boolean; sample: StoredRow | undefined } {
  let sample: StoredRow | undefined;
  const tables: readonly TableSchema[] = Object.values(TABLES);
  const counts = new Map<string, number>();
  const schema = new Map<string, TableChecks>([[PROBE_TABLE, { isOrdered: true }]]);
  const rowChecks = (table: TableSchema): TableChecks => {
    if (table.checksum !== undefined && table !== TABLES.metadata) return { checksum: table.checksum };
    return {
      isIntact(key, value) {
        if (table === TABLES.metadata) sample ??= { key, value };
        return isIntactRow(table, { key, value });
      },
    };
  };
  for (const table of tables)
    for (const name of table.copies)
      schema.set(name, { isOrdered: true, onCount: (rows) => counts.set(name, rows), ...rowChecks(table) });
  const isVerified =
    corruptionIn(folder, schema) === undefined &&
    tables.every(({ copies }) => copies.every((name) => counts.get(name) === counts.get(copies[0])));
  return { isVerified, sample: isVerified ? sample : undefined };
}
