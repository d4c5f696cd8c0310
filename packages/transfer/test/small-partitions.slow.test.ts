// Backups of many small partitions, which share chunks.
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Client } from '@mendlog/client';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import {
  backupCluster,
  pruneBackups,
  restoreCluster,
  restorePartition,
  verifyClusterBackup,
} from '../src/index.ts';
import { exported } from './records.ts';

const NAMES = Array.from({ length: 300 }, (_, i) => `chat-${String(i).padStart(3, '0')}`);

const fillAll = (client: Client) =>
  Promise.all(
    NAMES.map((name) => client.partition(name).appendAll([`first of ${name}`, `second of ${name}`])),
  );
const chunksIn = (folder: string) => readdirSync(join(folder, 'chunks'));
const textOf = (folder: string) =>
  chunksIn(folder)
    .map((name) => gunzipSync(readFileSync(join(folder, 'chunks', name))))
    .join();
const contentsOf = async (client: Client) => {
  const names = (await Array.fromAsync(client.partitions())).map(({ name }) => name);
  return await Promise.all(names.map((name) => exported(client, name)));
};

test('backup: small partitions share chunks, and a restore has each as it was', async () => {
  using folder = temporaryFolder();
  const to = folder.path;
  await using cluster = await startCluster();
  const { client } = cluster;
  await client.createPartition('chat-empty', { retention: { maxRecords: 5 } });
  await fillAll(client);
  await client.partition('chat-001').trim(1);
  await client.partition('chat-002').put('kept', 1);
  await client.partition('chat-002').put('deleted', 2);
  await client.partition('chat-002').delete('deleted');
  await client.partition('chat-large').append('x'.repeat(40_000));
  await client.cluster.verify();

  const first = await backupCluster(client, { to });
  expect(first).toMatchObject({ partitions: 302, records: 602, warnings: [] });
  const files = chunksIn(to);
  expect(files.length).toBeLessThan(10);
  expect(first.bytes).toBe(
    files.reduce((sum, name) => sum + readFileSync(join(to, 'chunks', name)).length, 0),
  );
  await backupCluster(client, { to });
  expect(chunksIn(to)).toEqual(files);

  await client.partition('chat-010').append('third');
  await client.partition('chat-011').trim(1);
  await client.partition('chat-299').update({ retention: { maxRecords: 100 } });
  await cluster.kill('node2');
  const { records, warnings } = await backupCluster(client, { to });
  expect(warnings).toEqual([expect.stringContaining('unavailable')]);
  expect(await verifyClusterBackup({ from: to })).toMatchObject({ records });

  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: to });
  expect(await contentsOf(target.client)).toEqual(await contentsOf(client));
  expect(await target.client.partition('chat-299').details()).toMatchObject({
    retention: { maxRecords: 100 },
  });
  await restorePartition(client, { from: to, id: first.id, partition: 'chat-011', into: 'copy' });
  const restored = await Array.fromAsync(client.partition('copy').scan());
  expect(restored.map(({ value }) => value)).toEqual(['first of chat-011', 'second of chat-011']);
});

test('backup: after a prune, no shared chunk has a dropped, trimmed or erased record', async () => {
  using folder = temporaryFolder();
  const to = folder.path;
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await fillAll(client);
  const { version } = await client.partition('chat-100').append('a password');
  await backupCluster(client, { to });

  for (const [gone, remove] of [
    ['first of chat-005', () => client.partition('chat-005').drop()],
    ['first of chat-280', () => client.partition('chat-280').trim(1)],
    ['a password', () => client.partition('chat-100').erase([version])],
  ] as const) {
    expect(textOf(to)).toContain(gone);
    await remove();
    await backupCluster(client, { to });
    await pruneBackups({ from: to, keep: 1 });
    expect(textOf(to)).not.toContain(gone);
    expect(textOf(to)).toContain('second of chat-280');
  }
});

test('backup: a missing shared chunk is reported, and written again', async () => {
  using folder = temporaryFolder();
  const to = folder.path;
  await using cluster = await startCluster({ nodes: 1 });
  await fillAll(cluster.client);
  await backupCluster(cluster.client, { to });
  rmSync(join(to, 'chunks', chunksIn(to)[0] ?? ''));
  await expect(verifyClusterBackup({ from: to })).rejects.toMatchObject({ code: 'BACKUP_INVALID' });
  await backupCluster(cluster.client, { to });
  expect(await verifyClusterBackup({ from: to })).toMatchObject({ records: 600 });
});

test('backup: keeps every key of small partitions that are overwritten meanwhile', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster();
  const { client } = cluster;
  const names = NAMES.slice(0, 40);
  const putAll = (value: number) =>
    Promise.all(names.map((name) => client.partition(name).put('key', value)));
  await putAll(0);
  let isOver = false;
  const backup = backupCluster(client, { to: folder.path }).finally(() => (isOver = true));
  for (let value = 1; !isOver; value++) await putAll(value);
  await backup;

  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: folder.path });
  for (const name of names) expect(await target.client.partition(name).get('key')).toBeDefined();
});
