/**
 * Copies a database in steps and in key order, which leaves the copy's pages full. The source may commit between steps.
 */

import type { DatabaseFile, RowChange } from '../ports/database.ts';
import { isIntactRow, TABLE_NAMES, TABLES, type TableSchema } from '../tables/schema.ts';
import { corruptRowError } from '../tables/tables.ts';

/** The most rows that one step copies, which limits how long it blocks the event loop. */
const STEP_ROWS = 2048;

interface TableCursor {
  readonly schema: TableSchema;
  /** The rows before this key have been copied. */
  from: Buffer;
}

export class DatabaseCopy {
  readonly #source: DatabaseFile;
  readonly #target: DatabaseFile;
  /**
   * The tables that are not fully copied yet. The redundant second copies of tables come last, so that they end up far
   * from the first copies in the file.
   */
  readonly #remaining = new Map<string, TableCursor>();

  constructor(source: DatabaseFile, target: DatabaseFile) {
    this.#source = source;
    this.#target = target;
    for (const copy of [0, 1])
      for (const schema of Object.values<TableSchema>(TABLES)) {
        const table = schema.copies[copy];
        if (table !== undefined) this.#remaining.set(table, { schema, from: Buffer.alloc(1) });
      }
  }

  get isComplete(): boolean {
    return this.#remaining.size === 0;
  }

  async step(bytesMax: number): Promise<void> {
    await this.#target.commit(this.#nextRows(bytesMax));
  }

  /** Applies a commit of the source to the target too, except for the rows that later steps will copy. */
  async follow(changes: readonly RowChange[]): Promise<void> {
    await this.#target.commit(
      changes.filter(({ table, key }) => {
        const cursor = this.#remaining.get(table);
        return cursor === undefined || key.compare(cursor.from) < 0;
      }),
    );
  }

  /**
   * Throws LOG_DAMAGED unless each table has as many rows in the copy as in the source. A corrupt branch page can hide
   * intact rows from the copying.
   */
  checkRowCounts(): void {
    for (const table of TABLE_NAMES)
      if (this.#source.rowCount(table) !== this.#target.rowCount(table)) throw corruptRowError(table);
  }

  #nextRows(bytesMax: number): RowChange[] {
    const rows: RowChange[] = [];
    let bytes = 0;
    for (const [table, cursor] of this.#remaining) {
      for (const { key, value } of this.#source.rows(table, cursor.from)) {
        if (key.compare(cursor.from) < 0 || !isIntactRow(cursor.schema, { key, value }))
          throw corruptRowError(table);
        cursor.from = key;
        if (rows.length === STEP_ROWS || bytes >= bytesMax) return rows;
        rows.push({ table, key, value });
        bytes += key.length + value.length;
      }
      this.#remaining.delete(table);
    }
    return rows;
  }
}
