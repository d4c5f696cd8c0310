// I17: a stopped member's address passes to a node of another cluster, with the same ID and secret unless said otherwise.
import { createGateway, type NodeOptions } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { expect, test } from 'vitest';

const SOON = { timeout: 30_000 };
const SECRET = 'the secret of both clusters';

/** Starts a second cluster whose n3 has the address of `first`'s. */
async function takeOver(first: BareCluster, ids: readonly string[], options: Partial<NodeOptions> = {}) {
  const second = await BareCluster.stopped(3);
  const peers = { ...second.urls, n3: first.urlOf('n3') };
  const start = (id: string) =>
    second.start(id, { peers, ...(id === 'n3' && { listen: new URL(peers.n3).host }), ...options });
  await Promise.all(ids.map(start));
  return second;
}

async function refusalAt(url: string): Promise<string | undefined> {
  const { nodes } = await (await fetch(`${url}/api/health`)).json();
  return nodes[2].refusal;
}

const write = (url: string) =>
  fetch(`${url}/api/write`, { method: 'POST', body: '{"partitionId":"http","message":"tea"}' });

test.each([
  { name: 'both have data', hasData: true, options: {} },
  { name: 'neither has data', hasData: false, options: {} },
  { name: 'with a secret', hasData: true, options: { secret: SECRET, access: 'open' as const } },
])('strangers: nodes, gateways and clients refuse one ($name)', async ({ hasData, options }) => {
  const { secret } = options;
  await using first = await BareCluster.start(3, options);
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: first.urls, ...options });
  const [gatewayUrl = ''] = gateway.urls;
  const client = first.client('n1', { secret, timeoutMs: 2000 });
  await client.ready();
  if (hasData) await client.partition('orders').append('first');
  await first.stop('n3');
  await using second = await takeOver(first, first.ids, options);
  if (hasData)
    await second.client('n1', { secret }).partition('own').append('second', { consistency: 'ALL' });
  const before = await second.recordsOn('n3');

  for (const url of [first.urlOf('n1'), gatewayUrl])
    await expect.poll(() => refusalAt(url), SOON).toMatch(`${first.urlOf('n3')} belongs to another cluster`);
  const late = first.client('n1', { secret, nodes: Object.values(first.urls).reverse() });
  await using lateGateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: first.urls, ...options });
  for (let i = 0; i < 10; i++) for (const one of [client, late]) await one.partition(`p${i}`).append(i);
  for (const url of [gatewayUrl, ...lateGateway.urls]) expect((await write(url)).ok).toBe(true);

  await first.stopAll();
  for (const one of [client, late])
    await expect(
      one.partition('orders').put('key', 1, { signal: AbortSignal.timeout(3000) }),
    ).rejects.toThrow();
  await expect.poll(async () => (await write(gatewayUrl)).status, SOON).toBe(503);
  expect(await second.recordsOn('n3')).toBe(before);
  expect((await second.node('n1').service.health()).status).toBe('UP');
});

test('strangers: one that is still founding its cluster is not taken for a member with a new disk', async () => {
  await using first = await BareCluster.start(3);
  const client = first.client('n1');
  await client.partition('orders').append('first');
  await first.stop('n3');
  await using second = await takeOver(first, ['n3']);
  for (let i = 0; i < 20; i++) await client.partition(`p${i}`).append(i);
  const peers = { ...second.urls, n3: first.urlOf('n3') };
  await second.startAll({ peers }, ['n1', 'n2']);
  await expect.poll(() => refusalAt(first.urlOf('n1')), SOON).toMatch('another cluster');
  await second.node('n3').ready({ synced: true });
  expect(await second.recordsOn('n3')).toBe(0);
});

test('strangers: a single node neither joins nor stops for a cluster that has changed its members', async () => {
  await using first = await BareCluster.start(3);
  await first.client('n1').cluster.change({ replicationFactor: 2 });
  await first.stop('n3');
  await using second = BareCluster.empty();
  await second.start('n3', { listen: new URL(first.urlOf('n3')).host });
  await expect.poll(() => refusalAt(first.urlOf('n1')), SOON).toMatch('another cluster');
  expect(await second.client('n3').partition('own').append(1)).toMatchObject({ acks: 1 });
});

test('strangers: a command takes the cluster behind most addresses, and refuses a tie', async () => {
  await using first = await BareCluster.start(3);
  await first.stop('n3');
  await using second = await takeOver(first, first.ids);
  const [n1, n2, n3] = Object.values(first.urls);
  expect(await runMendlog(['append', 'orders', 'tea', '--cluster', `${n3},${n1},${n2}`])).toMatchObject({
    status: 0,
  });
  expect((await runMendlog(['status', '--cluster', `${n3},${n1},${n2}`])).stdout).toMatch('another cluster');
  expect((await runMendlog(['append', 'orders', 'tea', '--cluster', `${n3},${n1}`])).stderr).toMatch(
    'different clusters',
  );
  expect([await first.contents('orders'), await second.recordsOn('n3')]).toEqual([['tea'], 0]);
});

test('strangers: a client follows a cluster that is replaced by a smaller one at its addresses', async () => {
  await using cluster = await BareCluster.start(3);
  const settings = cluster.client('n1', { nodes: Object.values(cluster.urls) }).partition('settings');
  await settings.put('colour', 'red');
  await cluster.stopAll();
  cluster.wipe('n1');
  await cluster.start('n1', { peers: undefined });
  await expect.poll(() => settings.put('colour', 'green'), SOON).toMatchObject({ acks: 1 });
});
