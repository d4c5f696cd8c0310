// A restore or import that succeeds has put its records on a majority, also if an earlier attempt reached one replica.
import { MendlogError } from '@mendlog/core';
import { LmdbStore, readMeta } from '@mendlog/storage';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test, vi } from 'vitest';
import { backupCluster, importIntoCluster, restoreCluster } from '../src/index.ts';
import { exported, fill, onFlush } from './records.ts';

/** Makes all disks but that of n1 refuse the records of the partition `app`. */
function fillDisks(cluster: BareCluster) {
  const { apply } = LmdbStore.prototype;
  const { storeId } = readMeta(cluster.dataDirOf('n1'));
  return vi.spyOn(LmdbStore.prototype, 'apply').mockImplementation(function (this: LmdbStore, ...args) {
    if (this.storeId === storeId || !args[0].some(({ partition }) => partition === 'app'))
      return apply.apply(this, args);
    return Promise.reject(new MendlogError('DISK_FULL', 'the disk is full'));
  });
}

function headsOf(cluster: BareCluster): Promise<(number | undefined)[]> {
  const headOf = (id: string) => cluster.ask(id, ({ peer }) => peer.heads.query({ partitions: ['app'] }));
  return Promise.all(cluster.ids.map(async (id) => (await headOf(id)).heads[0]));
}

/** Backs up two records, and restores them on n1 alone. Then a purge fences their counters. */
async function partlyRestored(from: string): Promise<BareCluster> {
  await using source = await BareCluster.start(1);
  await source.client('n1').partition('app').append('line');
  await source.client('n1').partition('app').delete('key');
  await backupCluster(source.client('n1'), { to: from });
  const cluster = await BareCluster.start(3);
  using _full = fillDisks(cluster);
  await expect(restoreCluster(cluster.client('n1'), { from })).rejects.toThrow('full');
  expect(await headsOf(cluster)).toEqual([2, 0, 0]);
  return cluster;
}

async function fence(cluster: BareCluster): Promise<void> {
  for (const id of cluster.ids)
    await cluster.ask(id, ({ peer }) => peer.fence.mutate({ partition: 'app', counter: 2, purgedTo: 0 }));
}

test('import: fails again while only one replica can store the records', async () => {
  await using cluster = await BareCluster.start(3);
  const client = cluster.client('n1');
  await client.partition('source').appendAll([1, 2]);
  const lines = [await exported(client, 'source')];
  {
    using _full = fillDisks(cluster);
    for (let attempt = 0; attempt < 2; attempt++)
      await expect(importIntoCluster(client, lines, { into: 'app' })).rejects.toThrow('full');
  }
  await importIntoCluster(client, lines, { into: 'app' });
  expect(await headsOf(cluster)).toEqual([2, 2, 2]);
}, 60_000);

test('restore: copies the records that one replica has and the others have fenced', async () => {
  using folder = temporaryFolder();
  await using cluster = await partlyRestored(folder.path);
  await fence(cluster);
  await restoreCluster(cluster.client('n1'), { from: folder.path });
  await cluster.stop('n1');
  expect(await cluster.contents('app')).toEqual(['line']);
}, 60_000);

test('restore: fails if the replicas have fenced records that none of them has', async () => {
  using folder = temporaryFolder();
  await using cluster = await partlyRestored(folder.path);
  await fence(cluster);
  await cluster.stop('n1');
  await expect(restoreCluster(cluster.client('n2'), { from: folder.path })).rejects.toThrow(
    'app no longer accepts',
  );
}, 60_000);

test('restore: resumes after the purge of a key that was deleted during the backup', async () => {
  using folder = temporaryFolder();
  await using source = await BareCluster.start(1);
  const client = source.client('n1');
  await client.partition('app').put('key', 'value');
  await fill(client, 'app', 50_000);
  let [records, flushes] = [0, 0];
  {
    using _flush = await onFlush(async () => {
      if (records > 0 && flushes++ === 0) await client.partition('app').delete('key');
    });
    await backupCluster(client, { to: folder.path, onProgress: (done) => ({ records } = done) });
  }
  await using cluster = await BareCluster.start(1);
  const stop = new AbortController();
  const onProgress = (done: { records: number }) => done.records === records && stop.abort();
  const restore = (more = {}) => restoreCluster(cluster.client('n1'), { from: folder.path, ...more });
  await expect(restore({ signal: stop.signal, onProgress })).rejects.toThrow('aborted');
  await cluster.purge('app');
  // The backup has both the put and the tombstone.
  expect((await restore()).records).toBe(50_002);
  expect(await cluster.client('n1').partition('app').get('key')).toBeUndefined();
}, 60_000);
