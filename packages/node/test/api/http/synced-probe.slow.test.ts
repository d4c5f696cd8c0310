// /readyz?synced=true, by which a rolling update waits for a recovering node.
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { expect, test } from 'vitest';

const SYNCED = '/readyz?synced=true';

async function probe(url: string): Promise<string> {
  const response = await fetch(url);
  return `${response.status} ${(await response.text()).trim()}`;
}

async function untilOk(url: string): Promise<void> {
  await expect.poll(() => probe(url), { interval: 5, timeout: 30_000 }).toBe('200 ok');
}

async function append(cluster: BareCluster, value: string): Promise<void> {
  await cluster.withClient((client) => client.partition('a').append(value));
}

test('synced probe: a node with a lost disk fails it until the next node can be stopped', async () => {
  await using cluster = await BareCluster.start(3);
  await append(cluster, 'before');
  // Recovery needs all other nodes, so it cannot end while n1 is down.
  for (const id of ['n1', 'n3']) await cluster.stop(id);
  cluster.wipe('n3');
  const { url } = await cluster.start('n3');
  await untilOk(`${url}/readyz`);
  expect(await probe(url + SYNCED)).toBe('503 recovering');
  expect(await probe(`${url}/readyz?synced=false`)).toBe('200 ok');
  expect(await probe(`${url}/livez?synced=true`)).toBe('200 ok');
  await untilOk(cluster.urlOf('n2') + SYNCED);

  await cluster.start('n1');
  for (const id of ['n1', 'n3']) await untilOk(cluster.urlOf(id) + SYNCED);
  await cluster.stop('n2');
  await append(cluster, 'later');
  expect(await cluster.contents('a')).toEqual(['before', 'later']);
});

test('synced probe: at a first start, it waits for the last founder', async () => {
  await using cluster = await BareCluster.start(3);
  await cluster.stopAll();
  for (const id of cluster.ids) cluster.wipe(id);
  await cluster.startAll({}, ['n1', 'n2']);
  for (const { url } of cluster.running)
    await expect.poll(() => probe(url + SYNCED)).toBe('503 waiting to found a cluster with n3');
  await cluster.start('n3');
  for (const { url } of cluster.running) await untilOk(url + SYNCED);
});

test('synced probe: nodes that were all restored pass it once all are up', async () => {
  await using cluster = await BareCluster.start(3);
  await append(cluster, 'saved');
  for (const id of cluster.ids) await cluster.backUp(id, `${id}-backup`);
  await cluster.stopAll();
  for (const id of cluster.ids) await cluster.restore(`${id}-backup`, id);
  await cluster.startAll({}, ['n1', 'n2']);
  await untilOk(`${cluster.urlOf('n1')}/readyz`);
  expect(await probe(cluster.urlOf('n1') + SYNCED)).toBe('503 recovering');
  await cluster.start('n3');
  for (const { url } of cluster.running) await untilOk(url + SYNCED);
  expect(await cluster.contents('a')).toEqual(['saved']);
});

test('synced probe: a gateway passes it, and a value other than true or false is refused', async () => {
  await using cluster = await BareCluster.start(1);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
  for (const url of [cluster.urlOf('n1'), ...gateway.urls]) {
    await untilOk(url + SYNCED);
    for (const query of ['synced', 'synced=1', 'synced=%'])
      expect(await probe(`${url}/readyz?${query}`)).toBe('400 synced must be true or false');
    for (const query of ['sync=true', 'Synced=true'])
      expect(await probe(`${url}/readyz?${query}`)).toBe('400 the parameter must be named synced');
  }
});
