// The steps of a backup: its files survive a concurrent drop or checkpoint, and an unfinished copy cannot be opened
// as a store.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { writeLines } from '@mendlog/test-support/log-lines';
import { segmentPaths } from '@mendlog/test-support/spoil-frame';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, openStore, secret, TestStore } from '@mendlog/test-support/test-store';
import { afterEach, expect, test, vi } from 'vitest';
import { LmdbDatabase } from '../../../storage/src/store/lmdb-database.ts';
import { verifyBackup } from '../../src/offline/index.ts';

afterEach(() => vi.restoreAllMocks());

/** Runs `around` in place of the copy of LMDB's file. */
function duringCopy(around: (copy: () => Promise<void>) => Promise<void>): void {
  const { copyTo } = LmdbDatabase.prototype;
  vi.spyOn(LmdbDatabase.prototype, 'copyTo').mockImplementation(function (this: LmdbDatabase, to) {
    return around(() => copyTo.call(this, to));
  });
}

test.each(['before', 'after'])(
  'backup: a drop and a checkpoint %s the snapshot leave the backup intact',
  async (when) => {
    await using opened = new TestStore();
    using backup = temporaryFolder();
    const { store, dataDir } = opened;
    await writeLines(store, 'p', 1000);
    duringCopy(async (copy) => {
      if (when === 'after') await copy();
      await store.trim('p', 1000);
      await store.checkpoint();
      if (when === 'before') await copy();
      expect(segmentPaths(dataDir)).toHaveLength(1);
    });
    await store.backup(backup.path);
    expect((await verifyBackup(backup.path, { kernel, secret })).partitions).toMatchObject([
      { records: when === 'after' ? 1000 : 0 },
    ]);
    expect(segmentPaths(backup.path)).toHaveLength(when === 'after' ? 1 : 0);
    await store.checkpoint();
    expect(segmentPaths(dataDir)).toEqual([]);
  },
);

test('backup: an unfinished backup cannot be opened as a store, and a failed backup is removed', async () => {
  await using opened = new TestStore();
  using folder = temporaryFolder();
  const to = join(folder.path, 'backup');
  duringCopy(async () => {
    expect(() => openStore(to)).toThrow('holds an incomplete backup; remove it and take');
    throw new Error('the log cannot be read');
  });
  await expect(opened.store.backup(to)).rejects.toThrow('the log cannot be read; take the backup again');
  expect(existsSync(to)).toBe(false);
});
