// Rolled-back nodes, clients and gateways that reconnect to a cluster whose membership has changed, or that was
// replaced.
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { recordingLog } from '@mendlog/test-support/recording-log';
import { expect, test } from 'vitest';

const SOON = { timeout: 30_000 };

async function snapshot(cluster: BareCluster, id: string) {
  await cluster.stop(id);
  cluster.copy(id, `${id}-before`);
  await cluster.start(id);
}

test.each([false, true])(
  'rejoin: rolling back all replicas of a partition to before a membership change is detected (recover=%s)',
  async (recover) => {
    await using cluster = await BareCluster.start(2, { replicationFactor: 2 });
    const client = cluster.client('n1');
    const names = Array.from({ length: 30 }, (_, i) => `p${i}`);
    await Promise.all(names.map((name) => client.partition(name).append(name)));
    const added = ['n3', 'n4'];
    for (const id of added) await cluster.start(id);
    for (const id of added) await snapshot(cluster, id);
    await client.cluster.change({ add: added });
    await expect.poll(async () => (await cluster.node('n4').service.layout()).nodes.length, SOON).toBe(4);
    await cluster.stopAll();
    cluster.copy('n4', 'n4-after');
    for (const id of added) cluster.copy(`${id}-before`, id);
    const { log, warnings } = recordingLog();
    await cluster.startAll();
    await cluster.startAll({ recover, log }, added);
    for (const id of added)
      await expect.poll(() => warnings.join(), SOON).toMatch(`${id} is older than a membership change`);
    expect((await cluster.node('n1').service.health()).status).toBe('DOWN');

    // One such node recovers from the others.
    await cluster.stop('n4');
    cluster.copy('n4-after', 'n4');
    await cluster.start('n4');
    await expect.poll(async () => (await cluster.node('n1').service.health()).status, SOON).toBe('UP');
    for (const name of names) await expect.poll(() => cluster.contents(name), SOON).toEqual([name]);
  },
);

test('rejoin: a first node that was rolled back keeps the writes that it accepted on its own', async () => {
  await using cluster = BareCluster.empty();
  await cluster.start('a');
  const settings = () => cluster.client('a').partition('settings');
  await settings().put('colour', 'red');
  await snapshot(cluster, 'a');
  for (const id of ['b', 'c']) await cluster.start(id);
  await cluster.restartToGrow('a');
  await cluster.client('a').cluster.change({ add: ['b', 'c'] });
  for (const colour of ['green', 'blue']) await settings().put('colour', colour, { consistency: 'ALL' });
  await cluster.stopAll();
  cluster.copy('a-before', 'a');
  await cluster.start('a');
  await settings().put('colour', 'written alone');
  await cluster.stop('a');
  const { log, warnings } = recordingLog();
  await cluster.start('a', { log });
  await cluster.startAll({}, ['b', 'c']);
  await expect.poll(() => warnings.join(), SOON).toMatch('has taken writes since');
  await cluster.stopAll();
  await cluster.start('a');
  expect(await cluster.contents('settings')).toEqual(['colour=written alone']);
});

test('rejoin: a client and a gateway follow a cluster that is replaced at its addresses', async () => {
  await using cluster = await BareCluster.start(2);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  const client = cluster.client('n1');
  await cluster.start('n3');
  await client.cluster.change({ add: ['n3'] });
  await cluster.stopAll();
  for (const id of cluster.ids) cluster.wipe(id);
  await cluster.startAll();
  await expect
    .poll(() => client.partition('settings').put('colour', 'green'), SOON)
    .toMatchObject({ acks: 2 });
  await expect
    .poll(async () => (await fetch(`${gateway.urls[0]}/api/keys/settings/colour`)).status, SOON)
    .toBe(200);
});

test('rejoin: a gateway follows a new cluster that has reached the same epoch with other members', async () => {
  await using cluster = await BareCluster.start(2);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  for (const added of ['n3', 'n4']) {
    await cluster.start(added);
    await cluster.client('n1').cluster.change({ add: [added] });
    await expect
      .poll(async () => (await fetch(`${gateway.urls[0]}/api/health`)).json(), SOON)
      .toMatchObject({ status: 'UP', nodes: [{ id: 'n1' }, { id: 'n2' }, { id: added }] });
    await cluster.stopAll();
    for (const id of cluster.ids) cluster.wipe(id);
    await cluster.startAll();
    await cluster.allSeen();
  }
});
