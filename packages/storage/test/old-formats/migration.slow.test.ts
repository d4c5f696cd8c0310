// Migrating a directory of release 4378b67 that is corrupt, or while something goes wrong.

import fs, { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { appendKey, putKey } from '@mendlog/core';
import { createNode } from '@mendlog/node';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { addForeignFiles } from '@mendlog/test-support/foreign-files';
import { appendIdOf, joined, keyedLineFrame, writeLines } from '@mendlog/test-support/log-lines';
import { freeBasePort } from '@mendlog/test-support/ports';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { loadRelease } from '@mendlog/test-support/releases';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { expectDigestsOf, framesOf, hex } from '@mendlog/test-support/store-digests';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, openStore, secret } from '@mendlog/test-support/test-store';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { readMeta, writeMeta } from '../../src/data-dir/meta-file.ts';
import { BlockStore } from '../../src/engine/block-store.ts';
import type { StoredRow } from '../../src/engine/ports/database.ts';
import { RowChecksum } from '../../src/formats/row-checksum.ts';
import { openLmdb } from '../../src/lmdb/open-lmdb.ts';
import { migrateStore, openMigrated } from '../../src/open-store.ts';
import type { LmdbStore } from '../../src/store/lmdb-store.ts';
import { SystemFiles } from '../../src/store/system-files.ts';

const release = await loadRelease('4378b67');
const original = temporaryFolder();
const LINES = counters(1, 9000).map(keyedLineFrame);
const PUTS = [frameOf(1, 'superseded', { key: 'k' }), frameOf(2, 'precious', { key: 'k' })] as const;

beforeAll(async () => {
  const store = release.LmdbStore.open({ dataDir: original.path, nodeId: 'n1', kernel, secret });
  await writeLines(store, 'p', LINES.length);
  await store.apply([groupOf('keys', [PUTS[0]]), groupOf('other', [frame(1, 'x'.repeat(999))])], []);
  await store.apply([groupOf('keys', [PUTS[1]])], []);
  await store.compress();
  await store.close();
});
afterAll(() => original[Symbol.dispose]());
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function oldDirectory() {
  const folder = temporaryFolder();
  cpSync(original.path, folder.path, { recursive: true });
  return {
    dataDir: folder.path,
    nodeId: 'n1',
    kernel,
    secret,
    onDamage: vi.fn(),
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}

async function closing(opening: LmdbStore | Promise<LmdbStore>) {
  const store = await opening;
  return Object.assign(store, { [Symbol.asyncDispose]: () => store.close() });
}

async function expectWhole(opening: LmdbStore | Promise<LmdbStore>, lines = LINES) {
  await using store = await closing(opening);
  expect(joined(framesOf(store, 'p'))).toBe(joined(lines));
  expect(framesOf(store, 'keys').map(hex)).toEqual([hex(PUTS[1])]);
}

/** Changes one row of a table. */
async function changeRow(
  path: string,
  name: string,
  place: number,
  change = (row: Buffer, _key: Buffer): Buffer => row.fill(7, 20, 22),
) {
  const root = openLmdb(path);
  const table = root.openDB<Buffer, Buffer>({ name, keyEncoding: 'binary', encoding: 'binary' });
  const { key, value } = [...table.getRange()].at(place) as StoredRow;
  table.putSync(key, change(value, key));
  await root.close();
}

const indexOf = (dataDir: string) => join(dataDir, 'index', readMeta(dataDir).logId ?? '');

test.for([
  { what: 'block', spoil: (dataDir: string) => changeRow(join(dataDir, 'log'), 'packs', 2), least: 500 },
  {
    what: 'pack directory',
    spoil: (dataDir: string) => changeRow(join(dataDir, 'log'), 'packs', 0),
    least: 9000,
  },
  { what: 'entry', spoil: (dataDir: string) => changeRow(join(dataDir, 'log'), 'entries', -1), least: 1 },
  { what: 'key', spoil: (dataDir: string) => spoilFrame(dataDir, PUTS[1], 28), least: 1 },
])(
  'migration: the records of a corrupt $what stay corrupt, with their keys, until they are repaired',
  async ({ spoil, least }) => {
    using options = oldDirectory();
    await spoil(options.dataDir);
    await using store = await closing(openMigrated(options));
    const { records, counts } = await store.verify();
    expect([records, store.storeId]).toEqual([9002, readMeta(original.path).storeId]);
    expect(counts.record).toBeGreaterThanOrEqual(least);
    const states = [
      ...store.keyStates('keys', [putKey('k')]),
      ...store.keyStates(
        'p',
        counters(1, 9000).map((n) => appendKey(appendIdOf(n))),
      ),
    ];
    expect(states.filter((state) => typeof state === 'string').join()).toBe(
      Array(counts.record).fill('unknown').join(),
    );
    await store.apply([groupOf('p', LINES), groupOf('keys', [...PUTS])], [], 'repair');
    expectDigestsOf(store, 'p', LINES);
    await expectWhole(store);
  },
);

test('migration: without the index, a corrupt block counts as data loss and the store gets a new ID', async () => {
  using options = oldDirectory();
  await changeRow(join(options.dataDir, 'log'), 'packs', 2);
  await changeRow(indexOf(options.dataDir), 'ranges', 0);
  await using store = await closing(openMigrated(options));
  expect(options.onDamage.mock.calls).toEqual([[expect.stringContaining('their records are unknown')]]);
  expect(store.storeId).not.toBe(readMeta(original.path).storeId);
  expect(store.summary('p')?.records).toBeGreaterThan(8000);
});

test('migration: fails if the root digests differ, and the error suggests a working remedy', async () => {
  using options = oldDirectory();
  await changeRow(indexOf(options.dataDir), 'partitions', 0, (row, key) =>
    new RowChecksum('partitions').append(key, row.subarray(0, -4).fill(0, 40, 48)),
  );
  await expect(openMigrated(options)).rejects.toThrow(/records of p differ .* remove .*index/);
  expect(readMeta(options.dataDir).format).toBe(10);
  rmSync(join(options.dataDir, 'index'), { recursive: true });
  await expectWhole(openMigrated(options));
});

test('migration: it does not switch to a corrupt copy, nor set the original aside', async () => {
  using options = oldDirectory();
  const { create } = SystemFiles.prototype;
  vi.spyOn(SystemFiles.prototype, 'create').mockImplementation(function (this: SystemFiles, name, chunks) {
    return create.call(this, name, [Buffer.concat(chunks).fill(0, 900, 999)]);
  });
  await expect(openMigrated(options, () => expect.fail('set aside'))).rejects.toThrow('the copy is corrupt');
  await expectWhole(release.LmdbStore.open(options));
});

test.for([false, true])(
  'migration: after a crash it resumes, unless the old release has run since (hasRun=%s)',
  async (hasRun) => {
    using options = oldDirectory();
    using image = temporaryFolder();
    const { restoreRecords } = BlockStore.prototype;
    const copied = vi.spyOn(BlockStore.prototype, 'restoreRecords').mockImplementationOnce(async function (
      this: BlockStore,
      ...given
    ) {
      await restoreRecords.apply(this, given);
      copyAsCrashed(options.dataDir, image.path);
    });
    await migrateStore(options);
    const all = copied.mock.calls.splice(0).length;
    const crashed = { ...options, dataDir: image.path };
    if (hasRun) {
      await using old = await closing(release.LmdbStore.open(crashed));
      await old.purge('p', 10);
    }
    await expectWhole(openMigrated(crashed), LINES.slice(hasRun ? 10 : 0));
    expect(copied).toHaveBeenCalledTimes(hasRun ? all : all - 1);
  },
);

test('migration: a crash at any rename leaves a complete store', async () => {
  using options = oldDirectory();
  using images = temporaryFolder();
  const { renameSync } = fs;
  const renames = vi.spyOn(fs, 'renameSync').mockImplementation((from, to) => {
    copyAsCrashed(options.dataDir, join(images.path, `${renames.mock.calls.length}`));
    renameSync(from, to);
  });
  syncBuiltinESMExports();
  await migrateStore(options);
  renames.mockRestore();
  syncBuiltinESMExports();
  expect(readdirSync(images.path).length).toBeGreaterThan(3);
  for (const name of readdirSync(images.path))
    await expectWhole(openMigrated({ ...options, dataDir: join(images.path, name) }));
  expect(options.onDamage).not.toHaveBeenCalled();
});

test('migration: on a full disk the old release can still open the directory, and the copy can go to another directory', async () => {
  using options = oldDirectory();
  using other = temporaryFolder();
  addForeignFiles(other.path);
  const full = vi.spyOn(SystemFiles.prototype, 'freeBytes').mockReturnValue(0);
  await expect(openMigrated(options)).rejects.toThrow(/no room .* mendlog migrate --data .* --to/);
  full.mockRestore();
  expect(readdirSync(join(options.dataDir, 'log'))).toEqual(['data.mdb', 'lock.mdb']);
  await expect(migrateStore({ ...options, to: original.path })).rejects.toThrow('is not empty');
  await expect(migrateStore({ ...options, to: other.path, signal: AbortSignal.abort() })).rejects.toThrow(
    'aborted',
  );
  expect(() => openStore(other.path)).toThrow('incomplete migration');
  await migrateStore({ ...options, to: other.path });
  await expectWhole(openStore(other.path));
  await expectWhole(release.LmdbStore.open(options));
});

test('migration: --recover finds the format of a log that has lost its meta.json', async () => {
  using options = oldDirectory();
  rmSync(join(options.dataDir, 'meta.json'));
  await expect(openMigrated({ ...options, recover: true, secret: Buffer.from('another') })).rejects.toThrow(
    'another cluster secret',
  );
  await expectWhole(openMigrated({ ...options, recover: true }));
});

test('migration: hints in store format 8, which have no checksums, are migrated unchanged', async () => {
  using folder = temporaryFolder();
  mkdirSync(join(folder.path, 'log'));
  writeFileSync(
    join(folder.path, 'log/data.mdb'),
    gunzipSync(readFileSync(new URL('../fixtures/hints-without-checksum.mdb.gz', import.meta.url))),
  );
  writeMeta(folder.path, { format: 8, nodeId: 'n1', storeId: 'old' });
  await using store = await closing(openMigrated({ dataDir: folder.path, nodeId: 'n1', kernel, secret }));
  const hints = store.hints({ limit: 10 });
  expect(hints.map(({ target, sequence, isDamaged }) => [target, sequence, isDamaged])).toEqual([
    ['n2', 1, undefined],
    ['n2', 2, undefined],
    ['n3', 3, undefined],
  ]);
  expect(Buffer.from(hints[2]?.payload ?? []).toString('latin1')).toContain('pay 1000 to account 7');
});

test('migration: a migrating node responds to probes and logs its progress', async () => {
  using folder = temporaryFolder();
  const options = { id: 'n1', dataDir: folder.path, listen: `127.0.0.1:${await freeBasePort()}` };
  await (await release.createNode(options)).close();
  const probe = async (path: string) => await (await fetch(`http://${options.listen}${path}`)).text();
  const answers: string[] = [];
  vi.spyOn(BlockStore.prototype, 'cleaned').mockImplementationOnce(async () => {
    answers.push(
      await probe('/livez'),
      await probe('/readyz'),
      await probe('/api/health').catch(() => 'closed'),
    );
  });
  const info = vi.fn();
  await using _node = await createNode({ ...options, log: { debug() {}, info, warn() {} } });
  expect([...answers, await probe('/readyz')]).toEqual(['ok\n', 'migrating its store\n', 'closed', 'ok\n']);
  expect(JSON.stringify(info.mock.calls)).toContain('migrating the store');
});
