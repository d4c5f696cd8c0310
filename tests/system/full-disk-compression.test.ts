// Compression and migration on a disk that is really full.

import { join } from 'node:path';
import { migrateStore } from '@mendlog/storage';
import { joined, rangesOf, writeLines } from '@mendlog/test-support/log-lines';
import { loadRelease } from '@mendlog/test-support/releases';
import { framesOf } from '@mendlog/test-support/store-digests';
import { kernel, openStore, secret } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { smallDisk } from './support/small-disk.ts';

const format10 = await loadRelease('4378b67');
const LINES = 30_500;

test('full disk: compression loses nothing, and continues once there is space', async () => {
  using disk = smallDisk(512 * 1024 * 1024);
  const dataDir = join(disk.path, 'data');
  let store = openStore(dataDir);
  try {
    const written = joined(await writeLines(store, 'p', LINES));
    disk.fill();
    // It succeeds if the store has already put its reserve aside.
    await store.compress().catch((error) => expect(error).toMatchObject({ code: 'DISK_FULL' }));
    expect(joined(framesOf(store, 'p'))).toBe(written);

    disk.free();
    const compressed = () => store.compress().then(() => rangesOf(store, 'p')[0]?.records);
    await expect.poll(compressed, { timeout: 60_000, interval: 500 }).toBe(LINES);
    await store.close();
    store = openStore(dataDir);
    expect(joined(framesOf(store, 'p'))).toBe(written);
    expect((await store.verify()).findings).toEqual([]);
  } finally {
    await store.close();
  }
});

test('full disk: a migration fails with advice, and the process survives', async () => {
  using disk = smallDisk(64 * 1024 * 1024);
  const options = { dataDir: join(disk.path, 'data'), nodeId: 'n1', kernel, secret };
  const store = format10.LmdbStore.open(options);
  await writeLines(store, 'p', 1000);
  await store.close();
  disk.fill();
  await expect(migrateStore(options)).rejects.toThrow('mendlog migrate');
  disk.free();
  expect(await migrateStore(options)).toBe(true);
});
