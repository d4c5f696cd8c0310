/** Replaces an LMDB file that has corrupt pages with a new one, made of the tables that can still be read. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '@mendlog/core';
import { open, type RootDatabase } from 'lmdb';
import { flushFile, flushFolder, renamePatiently } from '../../data-dir/durable-file.js';
import { LMDB_OPTIONS } from '../../lmdb/environment.js';
import { walkTable } from '../../lmdb/validate-file.js';
import { INDEX_TABLES, originalKey, TABLE_NAMES, TABLES, type TableSchema } from '../tables/schema.js';

/** It fails its checksum, so the engine rebuilds the table that has it. */
const CORRUPT_ROW = Buffer.of(0);
/** LMDB's limit. */
const KEY_BYTES_MAX = 1978;

/** Returns false, having changed nothing, if both copies of a table are lost. */
export function salvageTables(folder: string): boolean {
  const counts = new Map(TABLE_NAMES.map((name) => [name, readTable(folder, name, () => {})]));
  // A table whose name is corrupt looks empty, so an empty one is trusted only if its second copy is empty too.
  const sourcesOf = ({ copies }: TableSchema): string[] =>
    copies.filter((name) => (counts.get(name) ?? 0) > 0);
  const hasNoBlocks = TABLES.blocks.copies.every((name) => counts.get(name) === 0);
  if (sourcesOf(TABLES.metadata).length === 0 || (sourcesOf(TABLES.blocks).length === 0 && !hasNoBlocks))
    return false;

  const path = join(folder, 'salvaged');
  rmSync(path, { recursive: true, force: true });
  try {
    const root = open({ path, ...LMDB_OPTIONS });
    try {
      for (const table of Object.values(TABLES))
        copyTable(root, table, { folder, sources: sourcesOf(table) });
    } finally {
      void root.close();
    }
    flushFile(join(path, 'data.mdb'));
    renamePatiently(join(path, 'data.mdb'), join(folder, 'data.mdb'));
    flushFolder(folder);
    return true;
  } finally {
    rmSync(path, { recursive: true, force: true });
  }
}

function copyTable(
  root: RootDatabase,
  table: TableSchema,
  { folder, sources }: { folder: string; sources: readonly string[] },
): void {
  for (const [i, name] of table.copies.entries()) {
    const target = root.openDB<Buffer, Buffer>({ name, keyEncoding: 'binary', encoding: 'binary' });
    root.transactionSync(() => {
      if (sources.length === 0 && INDEX_TABLES.includes(table)) target.putSync(CORRUPT_ROW, CORRUPT_ROW);
      else
        readTable(folder, sources[i] ?? sources[0] ?? name, (key, value) => {
          const own = table === TABLES.contents ? originalKey({ key, value }) : key;
          // A corrupt key may be invalid, or equal to that of an intact row.
          if (own.length > 0 && own.length <= KEY_BYTES_MAX && !target.doesExist(own))
            target.putSync(own, value);
          else target.putSync(CORRUPT_ROW, CORRUPT_ROW);
        });
    });
  }
}

/** Returns the number of rows, or undefined if it met a corrupt page. */
function readTable(
  folder: string,
  name: string,
  onRow: (key: Buffer, value: Buffer) => void,
): number | undefined {
  let rows = 0;
  try {
    walkTable(folder, name, (key, value) => {
      rows++;
      onRow(key, value);
    });
    return rows;
  } catch (cause) {
    if (codeOf(cause) !== 'MALFORMED') throw cause;
    return undefined;
  }
}
