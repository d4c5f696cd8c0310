// Names of dropped partitions: when the catalog forgets them, and that nothing old comes back afterwards.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ORIGIN_LOWEST } from '@mendlog/core';
import type { PartitionOptions } from '@mendlog/core/cluster';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { draftsOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { restoreBackup } from '@mendlog/transfer/offline';
import { expect, test } from 'vitest';

const MANY = 64;

async function append(cluster: BareCluster, partition: string): Promise<number | undefined> {
  const [outcome] = await cluster
    .node('n1')
    .service.write([draftsOf(partition, [Buffer.from('a line')])], {});
  return outcome?.ok === true ? outcome.firstCounter : undefined;
}

async function comeAndGo(cluster: BareCluster): Promise<void> {
  const { service } = cluster.node('n2');
  const names = Array.from({ length: MANY }, (_, i) => `short-lived-${i}`);
  await Promise.all(names.map((name) => service.createPartition(name, {})));
  await Promise.all(names.map((name) => service.dropPartition(name)));
}

/** The names in all catalogs, when these are the same and have forgotten some. */
async function namesLeft(cluster: BareCluster): Promise<string[]> {
  const names = await soon(
    'dropped names to be forgotten on all nodes',
    () =>
      Promise.all(
        cluster.ids.map(async (id) => {
          const page = { after: '', limit: 1000 };
          const { entries } = await cluster.ask(id, (call) => call.peer.catalog.query(page));
          return entries.map(({ partition }) => partition);
        }),
      ),
    (each) => each.every((left) => left.length < MANY && left.join() === each[0]?.join()),
  );
  return names[0] ?? [];
}

test('catalog: entries of dropped partitions are removed, and a recreated partition starts above its old counters', async () => {
  await using cluster = await BareCluster.start();
  const { service } = cluster.node('n1');
  const options: PartitionOptions = { retention: { maxRecords: 10 } };
  await service.createPartition('stays', options);
  for (let i = 0; i < 3; i++) await append(cluster, 'comes-again');
  await service.dropPartition('comes-again');
  await comeAndGo(cluster);
  expect(await namesLeft(cluster)).toEqual(['stays']);

  // What a node that is late may still say of it.
  const version = { counter: 1, origin: ORIGIN_LOWEST };
  const old = { partition: 'comes-again', version, exists: true, options, floor: 0, chosen: true };
  for (const id of cluster.ids) {
    const question = { entries: [old], promise: old, accept: old };
    expect(await cluster.ask(id, (call) => call.peer.mergeCatalog.mutate(question))).toMatchObject({
      ...{ entries: [], promise: { isGiven: false }, acceptance: 'outdated' },
    });
  }
  await expect(service.partition('comes-again')).rejects.toMatchObject({ code: 'NOT_FOUND' });

  await service.createPartition('comes-again', { replicationFactor: 1 });
  expect(await append(cluster, 'comes-again')).toBe(4);
  expect(await service.partition('stays')).toMatchObject(options);
});

test('catalog: a node restored from a backup removes the partitions dropped since the backup', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start();
  await cluster.node('n1').service.createPartition('dropped-since', { replicationFactor: 1 });
  await cluster.converged();
  const backup = join(folder.path, 'backup');
  await cluster.node('n3').backup(backup);
  await cluster.node('n1').service.dropPartition('dropped-since');
  await comeAndGo(cluster);
  expect(await namesLeft(cluster)).toEqual([]);

  await cluster.stop('n3');
  rmSync(cluster.dataDirOf('n3'), { recursive: true });
  await restoreBackup({ from: backup, to: cluster.dataDirOf('n3') });
  await cluster.start('n3');
  expect(await namesLeft(cluster)).toEqual([]);
});
