// A directory that was rolled back is recognised, and recovers like a lost disk.

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { preferenceList } from '@mendlog/core';
import { readMeta } from '@mendlog/storage/data-dir';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { counters, draftsOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

const ALL = { consistency: 'ALL' } as const;
const storeIdOf = (cluster: BareCluster, id: string) => readMeta(cluster.dataDirOf(id)).storeId;
const put = (cluster: BareCluster, value: string, level = {}) =>
  cluster.withClient((client) => client.partition('kv').put('k', value, level));

test.concurrent.each(['a stopped node', 'a running node', 'a store that was replaced since'])(
  'rollback: the node stays out of quorums until it has recovered (snapshot of %s)',
  async (of) => {
    await using cluster = await BareCluster.start();
    await put(cluster, 'first', ALL);
    if (of !== 'a running node') await cluster.stop('n1');
    copyAsCrashed(cluster.dataDirOf('n1'), cluster.dataDirOf('snapshot'));
    if (of === 'a store that was replaced since') cluster.wipe('n1');
    if (of !== 'a running node') await cluster.start('n1');
    await cluster.allSeen();
    await cluster
      .node('n3')
      .service.write([draftsOf(ledBy('n3', cluster), [Buffer.from('1')])], { level: 'ALL' });
    await cluster.stop('n3');
    await put(cluster, 'on n1 and n2');
    await cluster.stopAll();
    cluster.copy('snapshot', 'n1');
    await cluster.startAll({}, ['n1', 'n3']);
    await expect(put(cluster, 'would be undone')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await cluster.start('n2');
    await cluster.allSeen();
    await cluster.stop('n2');
    expect(await cluster.contents('kv')).toEqual(['k=on n1 and n2']);
  },
);

test.concurrent('rollback: a snapshot from the middle of a recovery does not get its store id back', async () => {
  await using cluster = await BareCluster.start();
  await put(cluster, 'first', ALL);
  await cluster.allSeen();
  // With n3 down, the new store of n1 cannot finish its recovery.
  await Promise.all([cluster.stop('n1'), cluster.stop('n3')]);
  cluster.wipe('n1');
  await cluster.start('n1');
  await cluster.stop('n1');
  cluster.copy('n1', 'snapshot');
  cluster.wipe('n1');
  await cluster.startAll({}, ['n1', 'n3']);
  await cluster.allSeen();
  await cluster.stop('n1');
  cluster.copy('snapshot', 'n1');
  await cluster.start('n1');
  await cluster.allSeen();
  expect(storeIdOf(cluster, 'n1')).not.toBe(storeIdOf(cluster, 'snapshot'));
});

function ledBy(id: string, { ids }: BareCluster): string {
  return (
    counters(1, 99)
      .map((i) => `p${i}`)
      .find((name) => preferenceList(name, ids, 3).primaries[0] === id) ?? ''
  );
}

test.concurrent.each([false, true])(
  'rollback: recovery starts with the recover flag, or when a peer that saw the newer state returns (recover=%s)',
  async (recover) => {
    await using cluster = await BareCluster.start();
    await put(cluster, 'first', ALL);
    await cluster.stopAll();
    cluster.copy('n1', 'snapshot');
    await cluster.startAll({}, ['n1', 'n2']);
    await cluster.allSeen();
    await put(cluster, 'second');
    await cluster.stopAll();
    cluster.copy('snapshot', 'n1');
    await Promise.all([cluster.start('n1', { recover }), cluster.start('n3')]);
    expect(storeIdOf(cluster, 'n1') !== storeIdOf(cluster, 'snapshot')).toBe(recover);
    await cluster.start('n2');
    await cluster.allSeen();
    expect(storeIdOf(cluster, 'n1')).not.toBe(storeIdOf(cluster, 'snapshot'));
    await cluster.stop('n2');
    expect(await cluster.contents('kv')).toEqual(['k=second']);
  },
);

test.concurrent('rollback: a corrupt last journal commit is treated as a rollback, but crashes and restarts are not', async () => {
  await using cluster = await BareCluster.start();
  const storeIds = () => cluster.ids.map((id) => storeIdOf(cluster, id));
  const before = storeIds();
  await put(cluster, 'first', ALL);
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.allSeen();
  await put(cluster, 'the last commit', ALL);
  for (const id of cluster.ids) copyAsCrashed(cluster.dataDirOf(id), cluster.dataDirOf(`crashed-${id}`));
  await cluster.stopAll();
  for (const id of cluster.ids) cluster.copy(`crashed-${id}`, id);
  const path = join(cluster.dataDirOf('n1'), 'log/journal-0');
  writeFileSync(path, readFileSync(path, 'latin1').replace('the last commit', 'the lost commit'), 'latin1');
  await cluster.startAll();
  await cluster.allSeen();
  expect(storeIds().map((id, i) => id === before[i])).toEqual([false, true, true]);
  await cluster.converged();
});

test.concurrent('rollback: a cursor beyond the end of a store is refused', async () => {
  await using opened = new TestStore();
  const after = { ...opened.store.arrivalEnd(), arrival: 1 };
  expect(() => opened.store.tail({ after, recordsMax: 1, bytesMax: 1 })).toThrow(/may have been rolled back/);
});

test.concurrent('recover: a lost meta.json is rewritten, under the right secret only', async () => {
  await using cluster = await BareCluster.start(1);
  await put(cluster, 'kept');
  await cluster.stopAll();
  rmSync(join(cluster.dataDirOf('n1'), 'meta.json'));
  await expect(cluster.start('n1')).rejects.toThrow(/--recover/);
  await expect(cluster.start('n1', { recover: true, id: 'n9' })).rejects.toThrow(/belongs to node n1/);
  await expect(cluster.start('n1', { recover: true, secret: 'quite another secret' })).rejects.toThrow(
    /another cluster secret/,
  );
  await cluster.start('n1', { recover: true });
  expect(await cluster.contents('kv')).toEqual(['k=kept']);
});

test.concurrent('rollback: the stale state of a rolled-back node does not force a peer into recovery', async () => {
  await using cluster = await BareCluster.start();
  await put(cluster, 'first', ALL);
  await cluster.stop('n2');
  cluster.copy('n2', 'snapshot');
  await cluster.start('n2');
  for (const _ of [1, 2]) {
    await cluster.restartEmpty('n1');
    await cluster.allSeen();
  }
  const storeId = storeIdOf(cluster, 'n1');
  await cluster.stop('n2');
  cluster.copy('snapshot', 'n2');
  await cluster.start('n2');
  await cluster.allSeen();
  expect(storeIdOf(cluster, 'n1')).toBe(storeId);
});

test.concurrent('recover: the flag does not turn a member into a single-node cluster', async () => {
  await using cluster = await BareCluster.start();
  await put(cluster, 'first', ALL);
  await cluster.stopAll();
  for (const recover of [true, false])
    await expect(cluster.start('n1', { recover, peers: {} })).rejects.toThrow(/were placed on n1, n2, n3/);
});
