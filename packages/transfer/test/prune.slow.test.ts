// Listing and pruning the backups of real clusters, in a directory. tests/system has the same on S3.
import {
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { bytesCodec, type Client } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { runMendlog } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { allChunksOf, BACKUPS, packManifest, readManifest } from '../src/backup/manifest.ts';
import { backupCluster, listBackups, pruneBackups, restoreCluster, restorePartition } from '../src/index.ts';
import { DirectoryStore } from '../src/stores/directory-store.ts';
import { exported, fill, onFlush } from './records.ts';

/** Each has one chunk of its own. */
async function makeBackups(client: Client, to: string, count: number): Promise<string[]> {
  const ids: string[] = [];
  while (ids.length < count) {
    await fill(client, 'logs', 1);
    ids.push((await backupCluster(client, { to })).id);
  }
  return ids;
}

const filesIn = (path: string) => readdirSync(path, { recursive: true }).sort();
const chunkOf = async (from: string, id: string) =>
  join(from, 'chunks', allChunksOf(await readManifest(new DirectoryStore(from), id))[0]?.sha256 ?? '');

test('prune: the command deletes only with --yes, and a cluster restored from a pruned backup can back up to the same location', async () => {
  using folder = temporaryFolder();
  const from = folder.path;
  await using cluster = await startCluster({ nodes: 1 });
  const run = (...args: string[]) => runMendlog(['backups', ...args, '--from', from]);
  expect(await run('list')).toMatchObject({ status: 2, stderr: expect.stringContaining('has no backup') });
  const ids = await makeBackups(cluster.client, from, 3);
  await using restored = await startCluster({ nodes: 1 });
  await restoreCluster(restored.client, { from, id: '1' });
  const [abandoned, foreign] = [join(from, 'chunks/a.partial'), join(from, 'chunks/notes.txt')];
  for (const file of [abandoned, foreign]) {
    writeFileSync(file, 'text');
    utimesSync(file, 1, 1);
  }
  const before = filesIn(from);
  expect(await run('prune', '--keep', '2')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('--yes'),
  });
  expect((await run('prune', '--keep', '2', '--dry-run', '--yes')).stdout).toContain(
    `would delete ${ids[0]}`,
  );
  for (const keep of [0, 1.5, Number.NaN])
    await expect(pruneBackups({ from, keep })).rejects.toThrow(TypeError);
  await expect(
    pruneBackups({ from, keep: 1, onPlan: () => Promise.reject(new Error('declined')) }),
  ).rejects.toThrow('declined');
  expect(filesIn(from)).toEqual(before);
  expect((await run('prune', '--keep', '2', '--yes')).stdout).toContain('deleted 1 backup and 1 chunk ');
  expect([abandoned, foreign].map(existsSync)).toEqual([false, true]);
  expect((await run('list')).stdout.match(/^\S+(?=\tcomplete)/gm)).toEqual(ids.slice(1));
  expect(await backupCluster(restored.client, { to: from })).toMatchObject({ records: 1 });
});

test('prune: it warns before it deletes the last backup of a dropped partition', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  await fill(cluster.client, 'dropped', 1);
  await makeBackups(cluster.client, folder.path, 2);
  await cluster.client.partition('dropped').drop();
  await makeBackups(cluster.client, folder.path, 1);
  const warningsOf = async (keep: number) =>
    (await pruneBackups({ from: folder.path, keep, dryRun: true })).warnings;
  expect([await warningsOf(2), await warningsOf(1)]).toEqual([
    [],
    ['no kept backup has these partitions: dropped'],
  ]);
});

test('prune: it counts only complete backups, and deletes nothing if a manifest or the newest backup is corrupt', async () => {
  using folder = temporaryFolder();
  const from = folder.path;
  const store = new DirectoryStore(from);
  await using cluster = await startCluster({ nodes: 1 });
  const [oldest = '', , , newest = ''] = await makeBackups(cluster.client, from, 4);
  const expectRefusal = async (cause: string) => {
    const before = filesIn(from);
    await expect(pruneBackups({ from, keep: 1 })).rejects.toThrow(cause);
    expect(filesIn(from)).toEqual(before);
  };
  const manifest = await readManifest(store, oldest);
  const id = `${newest.replace('4', '5')}-incomplete`;
  await store.put(BACKUPS + id, await packManifest({ ...manifest, id }));
  rmSync(await chunkOf(from, '3'));
  const file = join(from, 'backups', oldest);
  await store.put(BACKUPS + manifest.id, await packManifest({ ...manifest, format: 99 }));
  await expectRefusal('format 99');
  renameSync(file, `${file}.keep`);
  await expectRefusal('may be a manifest');
  renameSync(`${file}.keep`, file);
  await expectRefusal('format 99');
  writeFileSync(file, '');
  await expectRefusal('replace it with its copy');
  expect((await listBackups({ from })).map(({ state }) => state)).toEqual([
    'unreadable',
    'complete',
    'damaged',
    'complete',
    'incomplete',
  ]);
  copyFileSync(join(from, 'claims', oldest), file);
  const chunk = await chunkOf(from, newest);
  const intact = readFileSync(chunk);
  writeFileSync(chunk, intact.toReversed());
  await expectRefusal('is corrupt');
  writeFileSync(chunk, intact);
  expect(await pruneBackups({ from, keep: 2 })).toMatchObject({
    verified: newest,
    deleted: [oldest],
    deletedChunks: 0,
  });
  const givenUp = join(from, 'backups', (await listBackups({ from }))[0]?.id ?? '');
  writeFileSync(givenUp, '');
  await expectRefusal('delete it to give up that backup');
  rmSync(givenUp);
  expect(await pruneBackups({ from, keep: 1 })).toMatchObject({ verified: newest });
});

test('prune: a backup paused in the middle of a file survives another backup and a prune', async () => {
  using folder = temporaryFolder();
  const from = folder.path;
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await fill(client, 'logs', 1);
  let flushes = 0;
  using _sync = await onFlush(async () => {
    if (flushes++ > 0) return;
    await makeBackups(client, from, 2);
    await pruneBackups({ from, keep: 1 });
  });
  expect((await backupCluster(client, { to: from })).id).toMatch(/^000003/);
  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from });
  expect(await exported(target.client, 'logs')).toBe(await exported(client, 'logs'));
});

test('backup: backups taken during rapid retention trimming restore without gaps', async () => {
  using folder = temporaryFolder();
  const from = folder.path;
  await using cluster = await startCluster({ retention: { intervalMs: 100 } });
  await using target = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await client.createPartition('logs', { retention: { maxRecords: 4000 } });
  let written = 0;
  const write = async (count: number) => {
    for (const end = written + count; written < end; written += 250) {
      const values = Array.from({ length: 250 }, (_, i) => Buffer.from(String(written + i)));
      await client.partition('logs', { codec: bytesCodec }).appendAll(values);
    }
  };
  await write(4000);
  for (let round = 0, trimmed = 0; trimmed < 4; round++) {
    const [acknowledged, into] = [written, `copy${round}`];
    await Promise.all([backupCluster(client, { to: from }), write(3000)]);
    await pruneBackups({ from, keep: 1 });
    await restorePartition(target.client, { from, partition: 'logs', into, retention: false });
    const values = (await all(target.client.partition(into).scan())).map(({ value }) => Number(value));
    const first = values[0] ?? 0;
    expect(first).toBeLessThanOrEqual(written - 4000);
    expect(values.slice(0, acknowledged - first)).toEqual(
      Array.from({ length: acknowledged - first }, (_, i) => first + i),
    );
    if (first > 0) trimmed++;
  }
});
