// A new cluster begins only with all its nodes, and with their zones in effect.
import { freePort } from '@mendlog/node/free-ports';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { expect, test } from 'vitest';

const SOON = { timeout: 30_000 };

async function withTwoEmptyNodes() {
  const cluster = await BareCluster.start(3);
  await cluster.client('n1').partition('accounts').put('ann', 100, { consistency: 'ALL' });
  await cluster.stopAll();
  for (const id of ['n1', 'n2']) cluster.wipe(id);
  await cluster.startAll({}, ['n1', 'n2']);
  return cluster;
}

test('founding: two empty nodes wait for the third, say so, and recover from it', async () => {
  await using cluster = await withTwoEmptyNodes();
  await expect(cluster.node('n1').ready({ timeoutMs: 2000 })).rejects.toThrow(
    'waiting to found a cluster with n3',
  );
  const accounts = cluster.client('n1', { timeoutMs: 500 }).partition('accounts');
  for (const consistency of ['ONE', 'QUORUM'] as const)
    await expect(accounts.get('ann', { consistency })).rejects.toThrow('n3');
  for (const consistency of ['ANY', 'ONE', 'QUORUM'] as const)
    await expect(accounts.put('ann', 5, { consistency })).rejects.toThrow('remove from peers');
  expect((await fetch(`${cluster.urlOf('n1')}/api/partitions`)).status).toBe(503);
  expect((await runMendlog(['status', '--cluster', cluster.urlOf('n1')])).stdout).toContain(
    'remove from peers',
  );
  await cluster.start('n3');
  await cluster.node('n1').ready({ synced: true });
  expect(await cluster.client('n1').partition('accounts').get('ann')).toMatchObject({ value: 100 });
});

test('founding: goes ahead without a node that was removed from the peers', async () => {
  await using cluster = await withTwoEmptyNodes();
  await cluster.stopAll();
  const { n3: _, ...peers } = cluster.urls;
  await cluster.startAll({ peers }, ['n1', 'n2']);
  await cluster.node('n1').ready({ synced: true });
  expect(await cluster.client('n1').partition('accounts').append(1)).toMatchObject({ id: 1 });
});

const ZONED: Record<string, Record<string, string | undefined>> = {
  'two zones': { n1: 'east', n2: 'east', n3: 'west' },
  'a node without a zone': { n1: undefined, n2: 'east', n3: 'east' },
};

test.each(Object.keys(ZONED))('founding: zones apply to the first write (%s)', async (name) => {
  const zones = ZONED[name] ?? {};
  await using cluster = await BareCluster.stopped(3, { replicationFactor: 2 });
  await Promise.all(cluster.ids.map((id) => cluster.start(id, { zone: zones[id] })));
  const client = cluster.client('n1');
  const { status } = await cluster.node('n1').service.health();
  if (status === 'UP') expect((await client.cluster.status()).lastChange).toBeDefined();
  const write = async (i: number): Promise<void> => {
    const orders = client.partition(`orders${i}`);
    await (i % 2 === 0 ? orders.append(i) : orders.append(i, { idempotencyKey: 'once' }));
    const holders = [];
    for (const { id, service } of cluster.running)
      if ((await service.summary())[0]?.partitions.some(({ partitionId }) => partitionId === `orders${i}`))
        holders.push(zones[id]);
    expect(new Set(holders).size).toBe(2);
  };
  await Promise.all(Array.from({ length: 20 }, (_, i) => write(i)));
});

test('founding: a cluster that restarts before its first write applies its zones', async () => {
  await using cluster = await BareCluster.start(3, { replicationFactor: 2 });
  await cluster.stopAll();
  await cluster.startAll({ zone: 'east' }, ['n1', 'n2']);
  const body = '{"partitionId":"orders","message":"tea"}';
  const response = await fetch(`${cluster.urlOf('n1')}/api/write`, { method: 'POST', body });
  expect(await response.text()).toContain('has not applied its zones');
  const orders = cluster.client('n1').partition('orders');
  await cluster.start('n3', { zone: 'west' });
  await expect.poll(() => orders.put('key', 1), SOON).toBeDefined();
  expect((await orders.details())?.primaries).toContain('n3');
});

test('founding: a single node grows only with join, and then founds no second cluster', async () => {
  await using cluster = BareCluster.empty();
  await cluster.start('a');
  const client = cluster.client('a');
  await client.partition('accounts').put('ann', 100);
  const { url: join } = await cluster.start('b');
  await cluster.start('c');
  await expect(client.cluster.change({ add: ['b', 'c'] })).rejects.toThrow(`restart it with --join ${join}`);
  await cluster.restartToGrow('a', { join });
  await cluster.client('a').cluster.change({ add: ['b', 'c'] });
  await cluster.stopAll();
  cluster.wipe('a');
  await cluster.start('a', { join });
  const accounts = cluster.client('a', { timeoutMs: 500 }).partition('accounts');
  await expect(accounts.get('ann')).rejects.toThrow('waiting to be added');
  await expect(accounts.put('ann', 5)).rejects.toThrow('waiting to be added');
  await cluster.startAll({}, ['b', 'c']);
  await cluster.node('a').ready({ synced: true });
  expect(await cluster.client('a').partition('accounts').get('ann')).toMatchObject({ value: 100 });
});

test('founding: a first node without join that has lost its disk waits for its cluster to call', async () => {
  await using cluster = BareCluster.empty();
  const [port, secret] = [await freePort(), 'the secret of this test'];
  const first = { listen: `0.0.0.0:${port}`, advertise: `http://127.0.0.1:${port}`, secret };
  await cluster.start('a', first);
  for (const id of ['b', 'c']) await cluster.start(id, { secret, join: first.advertise });
  await cluster.restartToGrow('a', first);
  const accounts = () => cluster.client('a', { secret, nodes: [first.advertise] }).partition('accounts');
  await cluster.client('a', { secret, nodes: [first.advertise] }).cluster.change({ add: ['b', 'c'] });
  await accounts().put('ann', 100);
  await cluster.stop('a');
  cluster.wipe('a');
  await cluster.start('a', first);
  expect(await accounts().get('ann')).toMatchObject({ value: 100 });
});
