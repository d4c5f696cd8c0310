// Real nodes refuse to join a cluster other than the one that wrote their data, so that the records of two clusters
// are never merged silently.

import { preferenceList } from '@mendlog/core';
import { LmdbStore } from '@mendlog/storage';
import { readMeta } from '@mendlog/storage/data-dir';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { soon } from '@mendlog/test-support/eventually';
import { filesOf } from '@mendlog/test-support/files-of';
import { kernel } from '@mendlog/test-support/test-store';
import { exportPartition, importPartition } from '@mendlog/transfer/offline';
import { expect, test } from 'vitest';
import { clusterSecret } from '../../../src/common/cluster-secret.ts';

const append = (cluster: BareCluster, ...values: string[]) =>
  cluster.withClient((client) => client.partition('queue').appendAll(values));

/** n1 and n2 lose their disks, and found another cluster. */
async function refound(cluster: BareCluster): Promise<void> {
  await append(cluster, 'old 1', 'old 2', 'old 3');
  await cluster.withClient((client) => client.partition('queue').trim(2));
  await cluster.converged();
  await cluster.stopAll();
  for (const id of ['n1', 'n2']) cluster.wipe(id);
  await cluster.foundWithout('n3');
}

test.concurrent('cluster identity: a node of another cluster is refused with its data unchanged, and its records can be imported', async () => {
  await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 60_000 } });
  await refound(cluster);
  await append(cluster, 'new');
  const before = filesOf(cluster.dataDirOf('n3'));
  await expect(cluster.start('n3')).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    message: expect.stringMatching(/different clusters.*mendlog import --into/),
  });
  expect(filesOf(cluster.dataDirOf('n3'))).toEqual(before);

  cluster.copy('n3', 'aside');
  cluster.wipe('n3');
  await cluster.start('n3');
  await cluster.stop('n3');
  const open = (name: string) =>
    LmdbStore.open({
      dataDir: cluster.dataDirOf(name),
      nodeId: 'n3',
      kernel,
      secret: clusterSecret(undefined, '127.0.0.1'),
    });
  const [aside, store] = [open('aside'), open('n3')];
  await expect(importPartition(store, [], { into: 'no name' })).rejects.toMatchObject({
    code: 'BAD_REQUEST',
  });
  await importPartition(store, exportPartition(aside, 'queue', { allowIncomplete: true }), {
    into: 'old.queue',
    overwrite: true,
  });
  await Promise.all([aside.close(), store.close()]);
  await cluster.start('n3');
  await cluster.converged();
  expect([await cluster.contents('queue'), await cluster.contents('old.queue')]).toEqual([
    ['new'],
    ['old 3'],
  ]);
});

test.concurrent('cluster identity: a foreign node that starts first exchanges no data and does not block other nodes from starting', async () => {
  await using cluster = await BareCluster.start();
  await refound(cluster);
  await append(cluster, 'new');
  await cluster.stopAll();
  for (const id of ['n3', 'n1', 'n2']) await cluster.start(id);
  await soon(
    'two of three',
    () => cluster.node('n1').service.health(),
    ({ nodes }) => nodes.map(({ status }) => status).join() === 'UP,UP,DOWN',
  );
  expect(await cluster.node('n3').service.health()).toMatchObject({ status: 'DOWN' });
  await cluster.stop('n3');
  expect(await cluster.contents('queue')).toEqual(['new']);
});

test.concurrent('cluster identity: an empty cluster yields to the cluster that has data', async () => {
  await using cluster = await BareCluster.start();
  await refound(cluster);
  await cluster.start('n3');
  await cluster.allSeen();
  await cluster.stop('n3');
  expect(await cluster.contents('queue')).toEqual(['old 3']);
});

test.concurrent('cluster identity: a node refuses to join a different cluster even if it holds no partition', async () => {
  await using cluster = await BareCluster.start(3, { replicationFactor: 1 });
  await append(cluster, 'old');
  const [holder = '', second = '', idle = ''] = preferenceList('queue', cluster.ids, 3).primaries;
  await soon('a heartbeat', () => readMeta(cluster.dataDirOf(idle)).hasData, Boolean);
  await cluster.stopAll();
  const identity = readMeta(cluster.dataDirOf(idle)).cluster;
  for (const id of [holder, second]) cluster.wipe(id);
  await cluster.foundWithout(idle);
  await append(cluster, 'new');
  await soon('a heartbeat', () => readMeta(cluster.dataDirOf(second)).hasData, Boolean);
  await expect(cluster.start(idle)).rejects.toThrow(/different clusters/);
  expect(readMeta(cluster.dataDirOf(idle)).cluster).toEqual(identity);
});

test.concurrent.each(['backups', 'snapshots', 'empty nodes first'])(
  'cluster identity: after the whole cluster is rolled back, a node with data from the discarded period is refused (%s)',
  async (how) => {
    await using cluster = await BareCluster.start();
    await append(cluster, 'monday');
    await cluster.converged();
    await cluster.backUp('n1', 'monday');
    for (const id of cluster.ids) copyAsCrashed(cluster.dataDirOf(id), cluster.dataDirOf(`monday-${id}`));
    await append(cluster, 'tuesday', 'tuesday');
    await cluster.withClient((client) => client.partition('queue').trim(3));
    await cluster.backUp('n1', 'tuesday');
    await cluster.stopAll();
    cluster.copy('n1', 'tuesday-n1');
    for (const id of cluster.ids) {
      if (how === 'snapshots') cluster.copy(`monday-${id}`, id);
      else if (how === 'backups' || id === 'n1') await cluster.restore('monday', id);
      else cluster.wipe(id);
    }
    await cluster.startAll({ recover: how === 'snapshots' }, ['n2', 'n3']);
    await cluster.start('n1', { recover: how === 'snapshots' });
    await cluster.allSeen();
    await append(cluster, 'wednesday');
    await cluster.converged();
    await cluster.backUp('n1', 'wednesday');
    await cluster.stop('n1');
    await cluster.restore('tuesday', 'n1');
    await expect(cluster.start('n1')).rejects.toThrow(/backup that is newer/);
    cluster.copy('tuesday-n1', 'n1');
    await expect(cluster.start('n1')).rejects.toThrow(/backup that is newer/);
    for (const name of how === 'snapshots' ? ['wednesday'] : ['monday', 'wednesday']) {
      await cluster.restore(name, 'n1');
      await cluster.start('n1');
      await cluster.allSeen();
      expect(await cluster.contents('queue', 'ALL')).toEqual(['monday', 'wednesday']);
      await cluster.stop('n1');
    }
  },
);
