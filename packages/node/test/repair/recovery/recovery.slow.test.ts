// Recovery of real nodes from corrupt records and empty stores, in edge cases: no intact copy, sparse or distant
// counters, unconfirmed purges and lost promises.

import { encodePacked, LIMITS } from '@mendlog/core';
import type { Health } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually, soon } from '@mendlog/test-support/eventually';
import { counters, frame, groupOf, version } from '@mendlog/test-support/records';
import { spoilFrame, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { expect, test } from 'vitest';

const ALL = { consistency: 'ALL' } as const;

async function refill(cluster: BareCluster, id: string): Promise<void> {
  await cluster.restartEmpty(id);
  await cluster.allSeen();
}

test.concurrent.each([false, true])(
  'recovery: a record with no intact copy is reported, and only reads of that record fail (purged=%s)',
  async (isPurged) => {
    await using cluster = await BareCluster.start();
    await cluster.withClient((client) =>
      client.partition('kv').putMany(
        counters(1, 200).map((i) => [`k${i}`, `value-${i}-end`]),
        ALL,
      ),
    );
    if (isPurged) await cluster.purge('kv');
    await cluster.backUp('n1', 'backup');
    await cluster.stopAll();
    spoilFrame(cluster.dataDirOf('n1'), Buffer.from('value-7-end'), 2);
    for (const id of ['n2', 'n3']) cluster.wipe(id);
    await cluster.startAll();
    await cluster.allSeen();
    await cluster.converged();
    const corruptionIn = ({ losses }: Health) => losses?.find(({ cause }) => cause === 'corrupt records');
    const health = await soon(
      'the loss to be named',
      () => cluster.node('n2').service.health(),
      (health) => corruptionIn(health)?.nodes.length === 3,
    );
    expect(health.status).toBe('DEGRADED');
    expect(corruptionIn(health)).toMatchObject({
      records: 1,
      partitions: [{ partitionId: 'kv', fromId: 7, toId: 7 }],
    });

    await cluster.stopAll();
    await cluster.startAll();
    await soon(
      'the loss to be named after a restart',
      () => cluster.node('n2').service.health(),
      (health) => corruptionIn(health)?.nodes.length === 3,
    );

    // The refilled nodes alone must not say that it is absent.
    await cluster.stop('n1');
    await cluster.withClient(async (client) => {
      const kv = client.partition('kv');
      const reads = await Promise.allSettled([
        kv.get('k7'),
        kv.read(7),
        kv.get('k8'),
        kv.read(8),
        kv.append('new'),
      ]);
      expect(reads.map(({ status }) => status)).toEqual([
        'rejected',
        'rejected',
        'fulfilled',
        'fulfilled',
        'fulfilled',
      ]);
    });
    await cluster.restore('backup', 'n1');
    await cluster.start('n1');
    const { losses = [] } = await soon(
      'the intact copy to spread',
      () => cluster.node('n2').service.health(),
      ({ nodes, losses = [] }) =>
        nodes.every(({ status }) => status === 'UP') &&
        losses.every(({ cause }) => cause === 'replaced store'),
    );
    // Nothing can show that the two wiped nodes had no writes of their own.
    expect(losses).not.toEqual([]);
    for (const { id } of losses) await cluster.withClient((client) => client.cluster.acknowledgeLoss(id));
    await soon(
      'the cluster to be healthy',
      () => cluster.node('n2').service.health(),
      ({ status }) => status === 'UP',
    );
    expect(await cluster.contents('kv')).toContain('k7=value-7-end');
  },
);

test.concurrent('recovery: counters and watermarks may be any distance ahead of an empty store', async () => {
  await using cluster = await BareCluster.start();
  const partitions = ['plain', 'trimmed', 'purged', 'dropped'];
  for (const step of counters(1, 4))
    for (const id of cluster.ids)
      await cluster.storeOnlyOn(
        id,
        partitions.map((name) => groupOf(name, [frame(step * LIMITS.counterJumpMax, `${step}`)])),
      );
  await cluster.withClient(async (client) => {
    await client.partition('trimmed').trim(3 * LIMITS.counterJumpMax);
    await client.partition('dropped').drop();
  });
  await cluster.purge('purged');
  await refill(cluster, 'n3');
  await cluster.converged();
  expect(await cluster.contents('trimmed', 'ALL')).toEqual(['4']);
});

test('recovery: succeeds when counters are too sparse for digests', async () => {
  await using cluster = await BareCluster.start(2);
  const frames = counters(1, LIMITS.rowsMax + 1).map((i) => frame(i * 2 ** 32));
  await cluster.ask('n1', async ({ peer }) => {
    for (let at = 0; at < frames.length; at += 4096)
      await peer.store.mutate({
        packed: encodePacked([groupOf('sparse', frames.slice(at, at + 4096))]),
        source: 'repair',
      });
  });
  await cluster.stop('n2');
  await cluster.start('n2', { recover: true });
  await eventually(
    'the recovery',
    () => cluster.node('n2').service.health(),
    ({ status }) => status === 'UP',
    55_000,
  );
  await cluster.converged();
});

test.concurrent('recovery: a restored replica discards deleted keys for good, and keeps an append that only it has', async () => {
  await using cluster = await BareCluster.start();
  await cluster.withClient(async (client) => {
    for (const value of ['older', 'old'])
      await client.partition('kv').putMany(
        counters(1, 10).map((i) => [`${i === 1 ? 'deleted' : value + i}`, value]),
        ALL,
      );
  });
  const survivors = (await cluster.contents('kv')).filter((record) => !record.startsWith('deleted'));
  await cluster.storeOnlyOn('n3', [groupOf('kv', [frame(2, '"appended"')])]);
  await cluster.backUp('n3', 'backup');
  await refill(cluster, 'n3');
  await cluster.withClient((client) => client.partition('kv').delete('deleted', ALL));
  await cluster.purge('kv');
  await cluster.stop('n3');
  await cluster.restore('backup', 'n3');
  await cluster.start('n3');
  await cluster.allSeen();
  await cluster.stop('n3');
  spoilIndex(cluster.dataDirOf('n3'));
  await cluster.start('n3');
  await cluster.allSeen();
  expect(await cluster.contents('kv', 'ALL')).toEqual(['appended', ...survivors]);
});

test.concurrent('recovery: a purge that no replica confirms removes nothing', async () => {
  await using cluster = await BareCluster.start();
  await cluster.withClient((client) => client.partition('kv').put('k', 1, ALL));
  await expect(
    cluster.ask('n1', ({ peer }) => peer.purge.mutate({ partition: 'kv', counter: 5 })),
  ).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  expect(await cluster.contents('kv', 'ALL')).toEqual(['k=1']);
});

test.concurrent('recovery: a backup says whether its store was complete', async () => {
  await using cluster = await BareCluster.start(2);
  expect(await cluster.backUp('n1', 'whole')).toMatchObject({ complete: true });
  await cluster.stopAll();
  await cluster.start('n1', { recover: true });
  expect(await cluster.backUp('n1', 'partial')).toMatchObject({ complete: false });
});

test.concurrent('recovery: a wiped acceptor recovers its promises and accepted proposals', async () => {
  await using cluster = await BareCluster.start();
  const accept = {
    partition: 'p',
    version: version(5),
    exists: true,
    options: { consistency: 'ONE' as const },
    floor: 0,
  };
  for (const id of ['n1', 'n2'])
    await cluster.ask(id, ({ peer }) =>
      peer.mergeCatalog.mutate({ entries: [], accept, promise: { partition: 'q', version: version(9) } }),
    );
  await refill(cluster, 'n2');
  await cluster.stop('n1');
  const late = { ...accept, partition: 'q', version: version(8) };
  expect(
    await cluster.ask('n2', ({ peer }) => peer.mergeCatalog.mutate({ entries: [], accept: late })),
  ).toMatchObject({ acceptance: 'outdated' });
  await cluster.withClient(async (client) => {
    await expect(client.createPartition('p', { consistency: 'ALL' })).rejects.toMatchObject({
      code: 'PARTITION_EXISTS',
    });
    await soon(
      'the first change',
      () => client.partition('p').details(),
      (details) => details?.consistency === 'ONE',
    );
  });
});

test.concurrent('recovery: nodes restart with their previous peer list, regardless of partitions created since', async () => {
  await using cluster = await BareCluster.start();
  await cluster.withClient((client) => client.partition('old').append(1, ALL));
  await cluster.stopAll();
  const two = { peers: { n1: cluster.urlOf('n1'), n2: cluster.urlOf('n2') } };
  await cluster.startAll(two, ['n1', 'n2']);
  await cluster.allSeen();
  await cluster.withClient(async (client) => {
    await client.createPartition('pair', { replicationFactor: 2 });
    await client.partition('pair').append(2);
  });
  await cluster.stopAll();
  // With three nodes the new partition might be looked for on n3.
  await expect(cluster.start('n1')).rejects.toThrow(/were placed on n1, n2 with/);
  await cluster.startAll(two, ['n1', 'n2']);
  await cluster.allSeen();
  expect(await cluster.contents('pair')).toEqual(['2']);
});

test.concurrent('recovery: a put acknowledged by an isolated new store is not mistaken for a deleted one', async () => {
  await using cluster = await BareCluster.start();
  await cluster.withClient((client) => client.partition('kv').put('old', 1, ALL));
  await cluster.purge('kv');
  await cluster.stopAll();
  cluster.wipe('n1');
  await cluster.start('n1');
  const put = () => cluster.client('n1').partition('kv').put('new', 2, { consistency: 'ONE' });
  await expect(put()).rejects.toThrow('waits to found a cluster');
  // It learns that the cluster exists, but cannot recover without n3.
  await cluster.start('n2');
  await soon(
    'n1 to recover instead',
    () => fetch(`${cluster.urlOf('n1')}/readyz`),
    ({ ok }) => ok,
  );
  await cluster.stop('n2');
  await put();
  await cluster.stopAll();
  await cluster.startAll();
  await cluster.allSeen();
  await cluster.converged();
  expect(await cluster.contents('kv')).toEqual(['new=2', 'old=1']);
});
