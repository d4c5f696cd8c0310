// Retention rules in backups, and in the clusters that backups are restored into.

import type { Client } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { countOf } from '@mendlog/test-support/count';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test, vi } from 'vitest';
import {
  backupCluster,
  exportFromCluster,
  importIntoCluster,
  restoreCluster,
  restorePartition,
  saveReceipt,
} from '../src/index.ts';
import { fill } from './records.ts';

const eager = () => startCluster({ nodes: 1, retention: { intervalMs: 100 } });
const trimmed = (client: Client, name: string) =>
  eventually(
    `a trim of ${name}`,
    () => client.partition(name).details(),
    (details) => details?.trimmedTo !== 0,
  );

async function backUpWithRules(to: string) {
  await using cluster = await startCluster({ nodes: 1, retention: { intervalMs: 3_600_000 } });
  const { client } = cluster;
  for (const name of ['app', 'app-audit', 'app-web']) await fill(client, name, 3);
  await client.retention.set('app', { maxAgeMs: 86_400_000 });
  await client.retention.set('app-a*', { maxTotalBytes: 1e9 });
  await client.retention.set('app*', { maxAgeMs: 1 });
  await backupCluster(client, { to });
  return await client.retention.list();
}

test('restore: it sets the rules last, most specific first, and resumes after they have trimmed', async () => {
  using folder = temporaryFolder();
  const from = folder.path;
  const rules = await backUpWithRules(from);
  await using target = await eager();
  const { client } = target;
  const set = client.retention.set.bind(client.retention);
  const stop = new AbortController();
  using spy = vi
    .spyOn(client.retention, 'set')
    .mockImplementation((pattern, limits) =>
      set(pattern, limits).finally(() => pattern === 'app*' && stop.abort()),
    );
  await expect(restoreCluster(client, { from })).rejects.toThrow(
    /rule app\* may delete .* app-web .*--retention/,
  );
  expect(await all(client.partitions())).toEqual([]);
  await expect(restoreCluster(client, { from, retention: true, signal: stop.signal })).rejects.toThrow(
    'aborted',
  );
  expect(spy.mock.calls.map(([pattern]) => pattern)).toEqual(['app', 'app-a*', 'app*']);
  await trimmed(client, 'app-web');
  expect((await restoreCluster(client, { from, retention: true })).warnings).toEqual([]);
  expect(await client.retention.list()).toEqual(rules);
  expect(await client.partition('app').details()).toMatchObject({ records: 3 });
});

test('restore: when it resumes after retention was turned on, it still counts the erased records', async () => {
  using folder = temporaryFolder();
  const backups = folder.path;
  await using source = await eager();
  await source.client.createPartition('app', { retention: { maxAgeMs: 86_400_000 } });
  await source.client.partition('app').append('secret');
  await source.client.retention.set('other*', { maxAgeMs: 86_400_000 });
  await backupCluster(source.client, { to: backups });
  await source.client.erase('app', 'secret', { onReceipt: (receipt) => saveReceipt(receipt, { backups }) });

  await using target = await eager();
  const { client } = target;
  using _ = vi.spyOn(client.retention, 'set').mockRejectedValueOnce(new Error('interrupted'));
  await expect(restoreCluster(client, { from: backups })).rejects.toThrow('interrupted');
  expect((await restoreCluster(client, { from: backups })).warnings).toEqual([
    'erased records of app that are counted, but were not restored: 1',
  ]);
});

test('restore: it refuses a cluster with a matching rule, and sets none without retention', async () => {
  using folder = temporaryFolder();
  await backUpWithRules(folder.path);
  await using target = await eager();
  const restore = () => restoreCluster(target.client, { from: folder.path, retention: false });
  await target.client.retention.set('a*', { maxAgeMs: 1 });
  await expect(restore()).rejects.toThrow("retention remove 'a*'");
  await target.client.retention.remove('a*');
  expect((await restore()).warnings).toEqual(Array(3).fill(expect.stringContaining('was not restored')));
  expect(await target.client.retention.list()).toEqual([]);
  expect(await countOf(target.client, 'app*', '')).toBe(9);
});

test('partition restore: loads no retention rules, and is exempt from the rules of the cluster', async () => {
  using folder = temporaryFolder();
  await backUpWithRules(folder.path);
  await using target = await eager();
  const { client } = target;
  await client.retention.set('a*', { maxAgeMs: 1 });
  expect((await restorePartition(client, { from: folder.path, partition: 'app' })).warnings).toEqual([
    expect.stringContaining('app is exempt from the retention rule a*'),
  ]);
  expect(await client.retention.list()).toMatchObject([{ pattern: 'a*' }]);
  await fill(client, 'app-later', 3);
  await trimmed(client, 'app-later');
  expect(await client.partition('app').details()).toMatchObject({ records: 3 });
  await client.partition('app').update({ retention: { maxRecords: null } });
  await trimmed(client, 'app');
});

test('restore: a size limit needs a choice only if the records come near it', async () => {
  await using source = await startCluster({ nodes: 1, retention: { intervalMs: 3_600_000 } });
  await using target = await eager();
  using folder = temporaryFolder();
  await fill(source.client, 'app', 100);
  const restoreUnder = async (maxTotalBytes: number) => {
    await source.client.retention.set('*', { maxTotalBytes });
    await backupCluster(source.client, { to: folder.path });
    return await restoreCluster(target.client, { from: folder.path });
  };
  await expect(restoreUnder(100)).rejects.toThrow('--no-retention');
  expect(await restoreUnder(1e9)).toMatchObject({ records: 100, warnings: [] });
});

test('import: it stores nothing that retention would delete at once, unless that is allowed', async () => {
  await using cluster = await startCluster({ nodes: 1, retention: { intervalMs: 3_600_000 } });
  const { client } = cluster;
  await client.partition('app').appendAll([1, 2, 3]);
  await client.partition('settings').put('key', 1);
  await client.retention.set('aged*', { maxAgeMs: 1 });
  await client.retention.set('sized', { maxTotalBytes: 1 });
  await client.createPartition('counted', { retention: { maxRecords: 2 } });
  await client.createPartition('aged-exempt', { retention: { maxRecords: 3 } });
  const copy = (from: string, options: object) =>
    importIntoCluster(client, exportFromCluster(client, from), options);
  for (const into of ['aged', 'sized', 'counted']) {
    await expect(copy('app', { into })).rejects.toThrow(/--allow-expired.*nothing was imported/);
    expect(await copy('app', { into, allowExpired: true })).toMatchObject({ added: 3 });
  }
  expect(await copy('app', { into: 'aged-exempt' })).toMatchObject({ added: 3 });
  await client.createPartition('half-full', { retention: { maxRecords: 4 } });
  await client.partition('half-full').appendAll([4, 5]);
  await client.partition('later').appendAll([1, 2, 3, 4, 5]);
  await client.partition('later').trim(2);
  await expect(copy('later', { into: 'half-full' })).rejects.toThrow('--allow-expired');
  // A rule deletes no live key.
  expect(await copy('settings', { into: 'aged-keys' })).toMatchObject({ added: 1 });
});
