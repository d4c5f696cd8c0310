// repairTables(), which restores corrupt LMDB rows from their redundant copies.
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { repairTables } from '../../src/engine/tables/repair-tables.ts';
import { NUMBER_KEYS } from '../../src/engine/tables/row-format.ts';
import { TABLES } from '../../src/engine/tables/schema.ts';
import { LmdbDatabase } from '../../src/store/lmdb-database.ts';

test("a corrupt copy of a small block's key is restored, so that a later flip in the key loses nothing", async () => {
  using folder = temporaryFolder();
  const database = new LmdbDatabase(folder.path);
  try {
    const key = NUMBER_KEYS.encode(1, 7);
    const value = TABLES.contents.seal(key, Buffer.from('block'));
    database.commitSync([{ table: 'contents', key, value: Buffer.from(value).fill(0xff, 2, 3) }]);
    expect(repairTables(database, () => {}, false)).toEqual([]);
    expect([...database.rows('contents')]).toEqual([{ key, value }]);
  } finally {
    await database.close();
  }
});
