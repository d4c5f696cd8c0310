// A new cluster begins only with all its nodes, and with their zones in effect.
import { createNode } from '@mendlog/node';
import { freePort } from '@mendlog/node/free-ports';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { expect, test } from 'vitest';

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

test('founding: no zone holds two replicas once a node is ready', async () => {
  const zoneOf = (id = '') => `zone${Number(id.slice(1)) % 3}`;
  await using cluster = await BareCluster.start(6, {}, (options) =>
    createNode({ ...options, zone: zoneOf(options.id) }),
  );
  await cluster.node('n1').ready();
  const client = cluster.client('n1');
  for (let i = 0; i < 20; i++) {
    const orders = client.partition(`orders${i}`);
    await orders.append(i);
    expect(new Set((await orders.details())?.primaries.map(zoneOf)).size).toBe(3);
  }
});

test('founding: the first node of a grown cluster starts none after it has lost its disk', async () => {
  await using cluster = BareCluster.empty();
  const [port, secret] = [await freePort(), 'the secret of this test'];
  const first = { listen: `0.0.0.0:${port}`, advertise: `http://127.0.0.1:${port}`, secret };
  await cluster.start('a', first);
  for (const id of ['b', 'c']) await cluster.start(id, { secret, join: first.advertise });
  const accounts = () => cluster.client('a', { secret, nodes: [first.advertise] }).partition('accounts');
  await cluster.client('a', { secret, nodes: [first.advertise] }).cluster.change({ add: ['b', 'c'] });
  await accounts().put('ann', 100);
  await cluster.stop('a');
  cluster.wipe('a');
  await cluster.start('a', first);
  expect(await accounts().get('ann')).toMatchObject({ value: 100 });
});
