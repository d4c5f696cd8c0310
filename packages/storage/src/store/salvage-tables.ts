/**
 * Replaces an LMDB file that has corrupt pages with a new one, made of the rows that can still be read.
 *
 * Each commit is followed by one that changes no row. So LMDB's previous snapshot has the same rows, and is a second
 * copy of the meta page and the table of tables. The journal and the segment files prove that it is not outdated.
 */

import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { RootDatabase } from 'lmdb';
import { flushFile, flushFolder, renamePatiently } from '../data-dir/durable-file.ts';
import { freeBytes } from '../disk/disk-errors.ts';
import { IN_DATABASE } from '../engine/blocks/block.ts';
import { BLOCK_ROWS } from '../engine/blocks/block-rows.ts';
import { segmentName } from '../engine/blocks/segment-files.ts';
import { type StoreRow, storeRowIn } from '../engine/indexes/store-state.ts';
import { continuesFrom } from '../engine/journal/recover-journal.ts';
import { RESERVE_FILES } from '../engine/maintenance/disk-reserve.ts';
import { JOURNAL_PAGE_BYTES } from '../engine/ports/checkpoint-and-block-sizes.ts';
import { NUMBER_KEY_BYTES } from '../engine/tables/row-format.ts';
import { INDEX_TABLES, isIntactRow, originalKey, TABLES, type TableSchema } from '../engine/tables/schema.ts';
import { DamagedFile, unlessMalformed } from '../lmdb/damaged-file.ts';
import { openLmdb } from '../lmdb/open-lmdb.ts';
import {
  checkPages,
  freePagesOf,
  type LmdbSchema,
  type PageTest,
  type Snapshot,
  type TableChecks,
  walkRemains,
} from '../lmdb/validate-pages.ts';
import { SystemFiles } from './system-files.ts';

export const SALVAGE_FOLDER = 'salvaged';

interface Source {
  readonly snapshot: Snapshot;
  /**
   * Tests whether a page is free. A corrupt page number may lead to a free page, whose rows are intact but outdated.
   */
  readonly isFree?: PageTest | undefined;
}

/**
 * The key and value of a deliberately invalid row. It fails its checksum, which makes the engine rebuild the table that
 * has it.
 */
const CORRUPT_ROW = Buffer.of(0);

/**
 * Replaces data.mdb with a new file of its readable rows. Returns false, having changed no data, if both copies of a
 * row are lost.
 */
export function salvageTables(folder: string, schema: LmdbSchema): boolean {
  if (freeBytes(folder) < 2 * statSync(join(folder, 'data.mdb')).size)
    for (const name of RESERVE_FILES) rmSync(join(folder, name), { force: true });
  const path = join(folder, SALVAGE_FOLDER);
  try {
    if (!copyBestSource(folder, schema, path)) return false;
    flushFile(join(path, 'data.mdb'));
    renamePatiently(join(path, 'data.mdb'), join(folder, 'data.mdb'));
    flushFolder(folder);
    return true;
  } finally {
    rmSync(path, { recursive: true, force: true });
  }
}

function copyBestSource(folder: string, schema: LmdbSchema, path: string): boolean {
  using file = new DamagedFile(join(folder, 'data.mdb'));
  const all = file.snapshots();
  const [newest, previous] = all;
  // Accept the latest snapshot even if the journal is damaged: the engine then reports the loss. Any other snapshot
  // needs a journal that continues from it.
  const last =
    previous !== undefined && newest?.transaction === previous.transaction + 1 ? newest : undefined;
  const current = all.filter((snapshot) => snapshot === last || isCurrent(folder, snapshot));
  const sources: Source[] = [
    ...current
      .filter((snapshot) => unlessMalformed(() => checkPages(snapshot, schema)))
      .map((snapshot) => ({ snapshot })),
    ...current.map((snapshot) => ({ snapshot, isFree: unlessMalformed(() => freePagesOf(snapshot)) })),
    // As a last resort, ignore the list of free pages, since the damage may be in that list.
    ...current.map((snapshot) => ({ snapshot })),
  ];
  return sources.some((source) => {
    rmSync(path, { recursive: true, force: true });
    const root = openLmdb(path);
    try {
      return Object.values(TABLES).every((table) => copyTable(source, table, root));
    } finally {
      void root.close();
    }
  });
}

/** Whether replaying the journal on the snapshot gives the store's last state. */
function isCurrent(folder: string, snapshot: Snapshot): boolean {
  let row: StoreRow | undefined;
  for (const name of TABLES.metadata.copies)
    walkTable({ snapshot }, name, (key, value) => {
      row ??= storeRowIn({ key, value });
    });
  const files = new SystemFiles(folder);
  try {
    return (
      row !== undefined &&
      continuesFrom(files, row.sequence, { salt: row.salt, pageBytes: JOURNAL_PAGE_BYTES }) &&
      hasAllFiles(snapshot, files.list())
    );
  } finally {
    files.close();
  }
}

/**
 * Whether all segment files that a snapshot refers to still exist. Compaction is not journaled, so with a snapshot from
 * before a compaction, the engine would treat the only copy of the moved blocks as dead.
 */
function hasAllFiles(snapshot: Snapshot, sizes: ReadonlyMap<string, number>): boolean {
  let hasAll = true;
  for (const name of TABLES.blocks.copies)
    walkTable({ snapshot }, name, (key, value) => {
      const intact = TABLES.blocks.unseal(key, value);
      const file = (intact && BLOCK_ROWS.values.decode(intact).stored?.file) ?? IN_DATABASE;
      hasAll &&= file === IN_DATABASE || sizes.has(segmentName(file));
    });
  return hasAll;
}

/**
 * Calls `onRow` for each readable row of a table. Returns the number of rows that the table should have, or undefined
 * if the table cannot be found.
 */
function walkTable(
  { snapshot, isFree }: Source,
  name: string,
  onRow: (key: Buffer, value: Buffer) => void,
): number | undefined {
  let expected: number | undefined;
  const checks: TableChecks = {
    isIntact(key, value) {
      onRow(key, value);
      return true;
    },
    onCount(rows) {
      expected = rows;
    },
  };
  unlessMalformed(() => walkRemains(snapshot, new Map([[name, checks]]), isFree));
  return expected;
}

/**
 * Writes a table to the new file, merging the intact rows of its copies. Returns false if rows are missing that the
 * engine cannot do without.
 */
function copyTable(given: Source, table: TableSchema, root: RootDatabase): boolean {
  // For `contents`, accept rows on free pages too: an outdated one is detected by the checksum in its block's row.
  const source = table === TABLES.contents ? { snapshot: given.snapshot } : given;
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
    const expected = root.transactionSync(() => table.copies.map((copy) => walkTable(source, copy, add)));
    if (expected.includes(rows)) return true;
    if (INDEX_TABLES.includes(table)) target.putSync(CORRUPT_ROW, CORRUPT_ROW);
    return table.copies.length === 1;
  });
}
