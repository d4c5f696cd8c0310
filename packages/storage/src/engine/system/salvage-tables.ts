/** Replaces an LMDB file that has corrupt pages with a new one, made of the rows that can still be read. */

import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { RootDatabase } from 'lmdb';
import { flushFile, flushFolder, renamePatiently } from '../../data-dir/durable-file.js';
import { openLmdb } from '../../lmdb/open-lmdb.js';
import { walkTable } from '../../lmdb/validate-file.js';
import { freeBytes } from '../../system/store-error.js';
import { RESERVE_FILES } from '../maintenance/disk-reserve.js';
import { NUMBER_KEY_BYTES } from '../tables/row-format.js';
import { INDEX_TABLES, isIntactRow, originalKey, TABLES, type TableSchema } from '../tables/schema.js';

/** It fails its checksum, so the engine rebuilds the table that has it. */
const CORRUPT_ROW = Buffer.of(0);

/** Returns false, having changed no data, if both copies of a row are lost. */
export function salvageTables(folder: string): boolean {
  if (freeBytes(folder) < 2 * statSync(join(folder, 'data.mdb')).size)
    for (const name of RESERVE_FILES) rmSync(join(folder, name), { force: true });
  const path = join(folder, 'salvaged');
  rmSync(path, { recursive: true, force: true });
  try {
    const root = openLmdb(path);
    try {
      if (!Object.values(TABLES).every((table) => copyTable(folder, table, root))) return false;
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

/** Merges the intact rows of its copies. Returns false if some are missing, and the engine cannot do without them. */
function copyTable(folder: string, table: TableSchema, root: RootDatabase): boolean {
  return table.copies.every((name) => {
    const target = root.openDB<Buffer, Buffer>({ name, keyEncoding: 'binary', encoding: 'binary' });
    let rows = 0;
    const add = (storedKey: Buffer, value: Buffer): void => {
      const key = table === TABLES.contents ? originalKey({ key: storedKey, value }) : storedKey;
      const isIntact =
        table === TABLES.contents ? key.length === NUMBER_KEY_BYTES : isIntactRow(table, { key, value });
      if (!isIntact || target.doesExist(key)) return;
      target.putSync(key, value);
      rows++;
    };
    const expected = root.transactionSync(() => table.copies.map((source) => walkTable(folder, source, add)));
    if (expected.includes(rows)) return true;
    if (INDEX_TABLES.includes(table)) target.putSync(CORRUPT_ROW, CORRUPT_ROW);
    return table.copies.length === 1;
  });
}
