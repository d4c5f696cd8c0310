// Commits are acknowledged once journaled: they survive a crash, and any loss is reported.

import { existsSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Store } from '@mendlog/core';
import { MendlogError } from '@mendlog/core';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { counters, frame, groupOf, hintFor } from '@mendlog/test-support/records';
import { SEED } from '@mendlog/test-support/seed';
import { seededNumbers } from '@mendlog/test-support/seeded-bytes';
import { expectDigestsOf } from '@mendlog/test-support/store-digests';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, secret, TestStore } from '@mendlog/test-support/test-store';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { readMeta } from '../src/data-dir/meta-file.ts';
import { LmdbDatabase } from '../src/store/lmdb-database.ts';
import { LmdbStore } from '../src/store/lmdb-store.ts';
import { SystemFiles } from '../src/store/system-files.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

const record = (counter: number) => frame(counter, `record ${counter}`);
const write = (store: Store, one: Uint8Array) => store.apply([groupOf('orders', [one])], []);
const journalOf = (dataDir: string) => join(dataDir, 'log/journal-0');
/** However slow the machine is, nothing leaves the journal meanwhile. */
function withoutCheckpoints(): Disposable {
  const spy = vi.spyOn(LmdbDatabase.prototype, 'commit').mockRejectedValue(new Error('not now'));
  return { [Symbol.dispose]: () => spy.mockRestore() };
}

/** The folder of a store that died with record 1 in LMDB, and 2 to 5 in the journal. */
async function crashedFolder() {
  await using opened = new TestStore();
  await write(opened.store, record(1));
  await opened.store.checkpoint();
  for (const counter of counters(2, 5)) await write(opened.store, record(counter));
  const image = temporaryFolder();
  copyAsCrashed(opened.dataDir, image.path);
  expect(readFileSync(join(image.path, 'log/data.mdb')).includes('record 2')).toBe(false);
  return image;
}

const spoil =
  (...texts: string[]) =>
  (path: string) => {
    const file = readFileSync(path);
    for (const text of texts) file.write('?', file.indexOf(text));
    writeFileSync(path, file);
  };

describe('journal', () => {
  test.each([
    { journal: 'intact', change: () => {}, kept: [1, 2, 3, 4, 5], isLoss: false },
    { journal: 'torn at its end', change: spoil('record 5'), kept: [1, 2, 3, 4], isLoss: false },
    { journal: 'damaged at its start', change: spoil('record 2'), kept: [1, 3, 4, 5], isLoss: true },
    { journal: 'damaged in the middle', change: spoil('record 4'), kept: [1, 2, 3, 5], isLoss: true },
    {
      journal: 'damaged in its last two commits',
      change: spoil('record 4', 'record 5'),
      kept: [1, 2, 3],
      isLoss: true,
    },
    {
      journal: 'truncated',
      change: (path: string) => truncateSync(path, 4 * 4096),
      kept: [1, 2, 3, 4],
      isLoss: true,
    },
    { journal: 'overwritten', change: spoil('mendlog', 'record 5'), kept: [1, 2, 3, 4], isLoss: true },
    { journal: 'missing', change: (path: string) => rmSync(path), kept: [1], isLoss: true },
  ])(
    'after a crash, only data loss is reported and changes the store ID (journal $journal)',
    async ({ change, kept, isLoss }) => {
      using folder = await crashedFolder();
      const dataDir = folder.path;
      change(journalOf(dataDir));
      const isThere = existsSync(journalOf(dataDir));
      const ids = new Set([readMeta(dataDir).storeId]);
      const onDamage = vi.fn();
      for (let start = 0; start < 2; start++) {
        const store = LmdbStore.open({ dataDir, nodeId: 'n1', kernel, secret, onDamage });
        ids.add(store.storeId);
        expectDigestsOf(store, 'orders', kept.map(record));
        expect((await store.verify()).findings).toEqual([]);
        await store.close();
      }
      expect(onDamage.mock.calls).toEqual(isLoss ? [[expect.stringContaining('journal')]] : []);
      expect(existsSync(join(dataDir, 'set-aside/journal-0'))).toBe(isLoss && isThere);
      expect(ids.size).toBe(isLoss ? 2 : 1);
    },
  );

  test('replay does not resurrect trimmed records', async () => {
    await using opened = new TestStore();
    for (const counter of counters(1, 5)) await write(opened.store, record(counter));
    await opened.store.trim('orders', 4);
    await opened.store.cleaned();
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', [record(5)]);
    expect((await opened.store.verify()).findings).toEqual([]);
  });

  test('a backup fails if a record is readable from neither LMDB nor the journal file', async () => {
    await using opened = new TestStore();
    using backup = temporaryFolder();
    const store = opened.store;
    {
      using _ = withoutCheckpoints();
      for (const counter of [1, 2]) await write(store, record(counter));
      spoil('record 2')(journalOf(opened.dataDir));
      await expect(store.backup(backup.path)).rejects.toThrow('failed, and its partial files were removed');
    }
    await vi.waitFor(() => store.checkpoint(), 10_000);
    expect((await store.backup(backup.path)).partitions).toMatchObject([{ records: 2 }]);
  });

  test('a write that cannot be erased has an unknown outcome, and does not reappear after a fence', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    for (const counter of [1, 2]) await write(store, record(counter));
    const [{ write: toFile }, failure] = [
      SystemFiles.prototype,
      new MendlogError('DISK_FAILED', 'the disk fails'),
    ];
    const failing = vi.spyOn(SystemFiles.prototype, 'write').mockRejectedValue(failure);
    failing.mockImplementationOnce(async function (this: SystemFiles, ...given) {
      await toFile.apply(this, given);
      throw failure;
    });
    await expect(write(store, record(3))).rejects.toMatchObject({ code: 'WRITE_TIMEOUT' });
    await expect(store.fence('orders', 3, 0)).rejects.toMatchObject({ code: 'DISK_FAILED' });
    expect(store.diskTrouble).toBe('failing');
    failing.mockRestore();
    await expect.poll(() => store.diskTrouble, { timeout: 10_000 }).toBeUndefined();
    await store.fence('orders', 3, 0);
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', [1, 2].map(record));
  });

  test('a store that has lost a commit discards its purge watermark', async () => {
    await using opened = new TestStore();
    await write(opened.store, record(1));
    await opened.store.fence('orders', 5, 0);
    await opened.store.purge('orders', 5);
    spoil('record 1')(journalOf(opened.dataDir));
    await opened.crash();
    expect(opened.store.summary('orders')).toMatchObject({ records: 0, head: 5, fencedTo: 0, purgedTo: 0 });
  });

  test(`crashes over several wraparounds leave a prefix of the commits that includes all acknowledged ones (MENDLOG_TEST_SEED=${SEED})`, async () => {
    const numbers = seededNumbers(SEED);
    const draw = (below: number) => Math.floor((numbers() / 2 ** 32) * below);
    await using opened = new TestStore({ settings: { checkpointBytes: 1024 ** 2 } });
    const { storeId } = opened.store;
    const frames: Uint8Array[] = [];
    const next = () => {
      const one = frame(frames.length + 1, 'x'.repeat(draw(draw(2) === 0 ? 100 : 100_000)));
      frames.push(one);
      const group = groupOf('orders', [one]);
      return opened.store.apply([group], draw(10) === 0 ? [hintFor('n2', group)] : []);
    };
    for (const commits of [10, 250, 10, 60]) {
      for (let left = commits + draw(20); left > 0; left--) await next();
      const acknowledged = frames.length + 1;
      const inFlight = [next(), next(), next(), next()];
      await inFlight[0];
      await Promise.all([opened.crash(), ...inFlight]);
      expect(opened.store.head('orders')).toBeGreaterThanOrEqual(acknowledged);
      frames.length = opened.store.head('orders');
      expectDigestsOf(opened.store, 'orders', frames);
    }
    expect(opened.store.storeId).toBe(storeId);
  });
});
