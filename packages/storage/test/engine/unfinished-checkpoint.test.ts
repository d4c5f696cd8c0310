// On a full disk, a checkpoint removes some rows in separate commits before its main one. Index rebuilds, backups and
// fallbacks to the previous snapshot must stay correct in between.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { counters, frameOf, groupOf } from '@mendlog/test-support/records';
import { segmentPaths, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { TestStore } from '@mendlog/test-support/test-store';
import { afterEach, expect, test, vi } from 'vitest';
import { DiskReserve } from '../../src/engine/maintenance/disk-reserve.ts';
import { Environment } from '../../src/lmdb/environment.ts';
import { LmdbDatabase } from '../../src/store/lmdb-database.ts';
import { fillDiskWhere } from '../support/full-disk.ts';

afterEach(() => void vi.restoreAllMocks());

const KEYS = 10;
const puts = (from: number, to: number) => [
  groupOf(
    'p',
    counters(from, to).map((n) => frameOf(n, `v${n}`, { key: `k${n % KEYS}` })),
  ),
];

async function withKeysInFile(): Promise<TestStore> {
  const opened = new TestStore({ settings: { inlineBytes: 1 } });
  await opened.store.apply(puts(1, KEYS), []);
  await opened.store.checkpoint();
  return opened;
}

test.each([
  { trimmedTo: 0, files: 1 },
  { trimmedTo: KEYS - 1, files: 1 },
  { trimmedTo: KEYS, files: 0 },
])(
  'full disk: replaced puts do not return when the keys are rebuilt (trimmed to $trimmedTo)',
  async ({ trimmedTo, files }) => {
    await using opened = await withKeysInFile();
    fillDiskWhere((part) => part === 'database');
    await opened.store.apply(puts(KEYS + 1, 2 * KEYS), []);
    await opened.store.trim('p', trimmedTo);
    await expect(opened.store.checkpoint()).rejects.toMatchObject({ code: 'DISK_FULL' });
    await opened.reopen(() => spoilIndex(opened.dataDir, ['puts']));
    expect(opened.store.summary('p')?.records).toBe(KEYS);
    expect(segmentPaths(opened.dataDir)).toHaveLength(files);
  },
);

test('full disk: a backup has the keys of all its records, despite a concurrent trim', async () => {
  await using opened = await withKeysInFile();
  using backup = temporaryFolder();
  const { store } = opened;
  vi.spyOn(LmdbDatabase.prototype, 'copyTo').mockImplementationOnce(async function (this: LmdbDatabase, to) {
    let commits = 0;
    vi.spyOn(DiskReserve.prototype, 'admits').mockReturnValue(false);
    fillDiskWhere((part) => part === 'database' && ++commits > 1);
    await store.trim('p', KEYS / 2);
    await Promise.allSettled([store.checkpoint()]);
    await this.copyTo(to);
    vi.restoreAllMocks();
  });
  const { partitions } = await store.backup(backup.path);
  const copy = new LmdbDatabase(join(backup.path, 'log'));
  const keys = copy.rowCount('puts');
  await copy.close();
  expect(keys).toBe(partitions[0]?.records);
});

test('corrupt page: a previous snapshot from before a compaction is not used', async () => {
  await using opened = await withKeysInFile();
  const { commit } = Environment.prototype;
  // As in earlier releases, the checkpoint's commit is the last.
  vi.spyOn(Environment.prototype, 'commit').mockResolvedValue().mockImplementationOnce(commit);
  const [first] = segmentPaths(opened.dataDir);
  await opened.store.apply(puts(KEYS + 1, 2 * KEYS - 1), []);
  await opened.store.checkpoint();
  expect(segmentPaths(opened.dataDir)).not.toContain(first);
  await opened.reopen(() => {
    vi.restoreAllMocks();
    const path = join(opened.dataDir, 'log/data.mdb');
    const file = readFileSync(path);
    const pageBytes = file.readUInt32LE(48);
    const meta = file.readUInt32LE(152) > file.readUInt32LE(pageBytes + 152) ? 0 : pageBytes;
    const table = file.indexOf('spans\0', file.readUInt32LE(meta + 136) * pageBytes) + 'spans\0'.length;
    const root = file.readUInt32LE(table + 40) * pageBytes;
    writeFileSync(path, file.fill(0, root, root + pageBytes));
  });
  expect(await opened.store.verify()).toMatchObject({ findings: [], records: KEYS });
});

test('full disk: cleaning up after one trim leaves room in the journal for the next', async () => {
  const records = 200;
  const large = (n: number) => frameOf(n, 'v'.repeat(200), { key: `k${n}` });
  // The cleaner takes a step for each put, and each step would take a page of the journal.
  await using opened = new TestStore({ settings: { checkpointBytes: 65_536, stepRows: 1, blockBytes: 200 } });
  const { store } = opened;
  await store.apply([groupOf('p', counters(1, records).map(large)), groupOf('q', [large(1)])], []);
  await store.checkpoint();
  fillDiskWhere((part) => part === 'database');
  await store.trim('p', records);
  await store.cleaned();
  await expect(store.checkpoint()).rejects.toMatchObject({ code: 'DISK_FULL' });
  await store.trim('q', 1);
  expect(store.summary('q')?.records).toBe(0);
});
