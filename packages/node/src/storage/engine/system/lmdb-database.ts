/** The Database port on an LMDB environment. */

import { codeOf, MendlogError, messageOf } from '@mendlog/core';
import { Environment } from '../../lmdb/environment.js';
import { diskError } from '../../lmdb/store-error.js';
import type { Table } from '../../lmdb/table.js';
import { makeLmdbFileSafe } from '../../lmdb/validate-file.js';
import type { TableChecks } from '../../lmdb/validate-pages.js';
import type { Database, RowChange, StoredRow } from '../ports/database.js';
import { TABLE_NAMES } from '../tables/schema.js';

/** Holds the row that the environment rewrites to probe a disk that has failed. */
const PROBE_TABLE = 'probe';
const PROBE = Buffer.from('probe');

export class LmdbDatabase implements Database {
  readonly mayHideRows: boolean;
  readonly #environment: Environment;
  readonly #tables = new Map<string, Table<Buffer, Buffer>>();

  /** Throws LOG_DAMAGED if the file has pages that LMDB would crash on. */
  constructor(folder: string) {
    const names = [...TABLE_NAMES, PROBE_TABLE];
    this.mayHideRows = damageOf(folder, names, { isOrdered: true }) !== undefined;
    const cause = this.mayHideRows ? damageOf(folder, names, {}) : undefined;
    if (cause !== undefined) throw new MendlogError('LOG_DAMAGED', messageOf(cause), { cause });
    this.#environment = new Environment(folder, {
      lmdb: { maxDbs: names.length, overlappingSync: false, eventTurnBatching: false },
      afterFailure: 'undone',
      touch: () => this.#touch(),
    });
    for (const name of names)
      this.#tables.set(name, this.#environment.table({ name, keyEncoding: 'binary', encoding: 'binary' }));
  }

  get(table: string, key: Buffer): Buffer | undefined {
    return this.#table(table).getBinaryFast(key);
  }

  keys(table: string, start: Buffer, direction: 1 | -1): Iterable<Buffer> {
    return this.#table(table).getKeys({ start, reverse: direction < 0 });
  }

  rows(table: string): Iterable<StoredRow> {
    return this.#table(table).getRange({ start: Buffer.alloc(1) });
  }

  async commit(changes: readonly RowChange[]): Promise<void> {
    await this.#environment.commit(() => this.#apply(changes));
    // With a corrupt meta page, LMDB opens the previous transaction, whose files are about to be deleted.
    await this.#environment.commit(() => this.#touch()).catch(() => {});
  }

  commitSync(changes: readonly RowChange[], cleared: readonly string[] = []): void {
    try {
      this.#environment.commitSync(() => {
        for (const table of cleared) this.#table(table).clearSync();
        this.#apply(changes);
      });
    } catch (cause) {
      throw diskError(cause, this.#environment.path);
    }
  }

  close(): Promise<void> {
    return this.#environment.close();
  }

  #touch(): void {
    this.#table(PROBE_TABLE).put(PROBE, PROBE);
  }

  #apply(changes: readonly RowChange[]): void {
    for (const { table, key, value } of changes)
      if (value === undefined) this.#table(table).remove(key);
      else this.#table(table).put(key, value);
  }

  #table(name: string): Table<Buffer, Buffer> {
    const table = this.#tables.get(name);
    if (table === undefined) throw new TypeError(`unknown table ${name}`);
    return table;
  }
}

function damageOf(folder: string, tables: readonly string[], checks: TableChecks): unknown {
  try {
    makeLmdbFileSafe(folder, new Map(tables.map((name) => [name, checks])));
    return undefined;
  } catch (cause) {
    if (codeOf(cause) !== 'MALFORMED') throw cause;
    return cause;
  }
}
