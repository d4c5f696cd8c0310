/**
 * Verifies every row when the engine opens. A lookup cannot do that: a corrupt key makes its row, and possibly its
 * neighbours, look absent. For the same reason a table is repaired by writing all of it again.
 */

import { MendlogError } from '@mendlog/core';
import type { Database, StoredRow } from '../ports/database.ts';
import { INDEX_TABLES, isIntactRow, originalKey, TABLES, type TableSchema } from './schema.ts';

/**
 * Repairs the tables that have redundant copies, and returns the index tables that have to be rebuilt. Throws
 * LOG_DAMAGED if both copies of a row are corrupt. With `isSuspect` it also looks up each row, which finds corrupt keys
 * in the inner pages of a B-tree.
 */
export function repairTables(
  database: Database,
  onRepair: (what: string) => void,
  isSuspect: boolean,
): TableSchema[] {
  const isSound = (table: TableSchema): boolean =>
    isIntact(database, table) && (!isSuspect || isReachable(database, table));
  for (const table of [TABLES.metadata, TABLES.blocks]) {
    if (isSound(table)) continue;
    rewrite(database, table, mergeCopies(database, table));
    onRepair(`a corrupt row of the table "${table.copies[0]}" was restored from its second copy`);
  }
  const [contents] = TABLES.contents.copies;
  if (!isSound(TABLES.contents)) {
    const rows = Array.from(database.rows(contents), (row) => {
      const key = originalKey(row);
      return { key, value: TABLES.contents.seal(key, TABLES.contents.unseal(key, row.value)) };
    });
    rewrite(database, TABLES.contents, rows);
    onRepair(`a corrupt key of the table "${contents}" was restored from its second copy`);
  }
  return INDEX_TABLES.filter((table) => !isSound(table));
}

function isReachable(database: Database, { copies }: TableSchema): boolean {
  return copies.every(
    (name) => count(database.rows(name), ({ key }) => database.get(name, key) !== undefined) !== undefined,
  );
}

function isIntact(database: Database, table: TableSchema): boolean {
  const counts = table.copies.map((name) => count(database.rows(name), (row) => isIntactRow(table, row)));
  return counts.every((rows) => rows !== undefined && rows === counts[0]);
}

/** Counts the rows. Returns undefined if any is invalid. */
function count(rows: Iterable<StoredRow>, isValid: (row: StoredRow) => boolean): number | undefined {
  let valid = 0;
  for (const row of rows) {
    if (!isValid(row)) return undefined;
    valid++;
  }
  return valid;
}

function mergeCopies(database: Database, { copies, unseal }: TableSchema): StoredRow[] {
  const all = copies.map((name) => [...database.rows(name)]);
  const intact = new Map<string, StoredRow>();
  for (const row of all.flat())
    if (unseal(row.key, row.value) !== undefined) intact.set(row.key.toString('latin1'), row);
  if (all.every(({ length }) => length > intact.size))
    throw new MendlogError('LOG_DAMAGED', `both copies of a row of the table "${copies[0]}" are corrupt`);
  return [...intact.values()];
}

function rewrite(database: Database, { copies }: TableSchema, rows: readonly StoredRow[]): void {
  database.commitSync(
    copies.flatMap((table) => rows.map((row) => ({ table, ...row }))),
    copies,
  );
}
