// What follows from the access settings of a cluster's processes, and what its operator is told.
import { silentLog } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import { expect, test } from 'vitest';

const { secret } = CLOSED;
const PATIENT = { timeout: 30_000 };
const statusOf = async (url: string) => (await fetch(`${url}/api/partitions`, { method: 'HEAD' })).status;

test('access: one node that requires tokens closes the others and their tails, also while it is down', async () => {
  await using cluster = await BareCluster.start(3, { secret, access: 'open' });
  await using gateway = await gatewayOf(cluster, { access: 'open' });
  const urls = [cluster.urlOf('n1'), gateway.url];
  const anonymous = cluster.client('n1', { timeoutMs: 1000 }).partition('feed');
  await anonymous.append(1, { consistency: 'ALL' });
  const tail = anonymous.tail({ from: 'start' });
  await tail.next();
  const streams = await Promise.all(
    urls.map((url) => fetch(`${url}/trpc/records.tail?input={"partitionId":"feed"}`)),
  );

  await cluster.stop('n3');
  await cluster.start('n3', { access: 'tokens' });
  await expect(tail.next()).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
  for (const stream of streams) expect(await stream.text()).toContain('UNAUTHORIZED');
  await cluster.stop('n3');
  expect(await Promise.all(urls.map(statusOf))).toEqual([401, 401]);
  await cluster.stop('n1');
  await cluster.start('n1');
  await expect.poll(() => statusOf(cluster.urlOf('n1')), PATIENT).toBe(401);
  const [n1] = (await cluster.node('n1').service.health()).nodes;
  expect(n1?.refusedCallers?.advice).toMatch(/^n3 requires tokens/);

  await cluster.start('n3');
  await expect.poll(() => Promise.all(urls.map(statusOf)), PATIENT).toEqual([200, 200]);
});

test.each([
  [undefined, 3],
  ['tokens', undefined],
] as const)('access: with the setting %s, refused senders are reported: %s', async (access, count) => {
  const logged: unknown[] = [];
  const log = { ...silentLog, warn: (...line: unknown[]) => logged.push(line) };
  await using cluster = await BareCluster.start(1, { secret, access, log });
  await using gateway = await gatewayOf(cluster, { access, log });
  for (const url of [cluster.urlOf('n1'), gateway.url]) {
    for (const path of ['api/ingest/app', 'v1/logs', 'elasticsearch/_bulk'])
      expect((await fetch(`${url}/${path}`, { method: 'POST', body: '{}' })).status).toBe(401);
    // A probe is not a refused sender, and learns nothing of them.
    expect(await (await fetch(`${url}/api/health`)).json()).toEqual({ status: 'UP', nodes: [] });
  }
  await using owner = ownerOf(cluster);
  const { token } = await owner.createToken('operator', { observe: true });
  const response = await fetch(`${gateway.url}/api/health`, {
    headers: { authorization: `Bearer ${token}` },
  });
  const { nodes, refusedAtGateway } = JSON.parse(await response.text());
  const refused = count && {
    count,
    address: '127.0.0.1',
    advice: expect.stringContaining('set access to open'),
  };
  expect([nodes[0].refusedCallers, refusedAtGateway]).toEqual([refused, refused]);
  expect(JSON.stringify(logged).split('set access to open')).toHaveLength(count ? 3 : 1);
});

test("access: a new prefix cannot overlap another tenant's, but a tenant can divide its own", async () => {
  await using cluster = await BareCluster.start(1, { secret });
  await using owner = ownerOf(cluster);
  const create = (prefix: string, client = owner) => client.createToken('t', { prefix, read: ['*'] });
  const first = await create('acme-corp-');
  for (const prefix of ['acme-', 'acme-corp-eu-'])
    await expect(create(prefix)).rejects.toThrow('overlaps acme-corp-');
  const tenant = cluster.client('n1', { token: first.token });
  await create('eu-', tenant);
  await expect(create('eu-west-', tenant)).rejects.toThrow('overlaps eu-');
  for (const { id } of [await create('acme-corp-'), first]) await owner.revokeToken(id);
  await create('acme-');
});

test('access: a new prefix ends in a separator, and a missing one does not mean all tenants', async () => {
  await using cluster = await BareCluster.start(1, { secret });
  await using owner = ownerOf(cluster);
  const issuer = await owner.createToken('tenant', { prefix: 'tenant1.', read: ['*'] });
  for (const client of [owner, cluster.client('n1', { token: issuer.token })]) {
    for (const prefix of ['tenant1', '', undefined])
      await expect(client.createToken('t', { prefix, read: ['*'] })).rejects.toMatchObject({
        code: 'BAD_REQUEST',
        message: expect.stringContaining('prefix'),
      });
    for (const prefix of ['a.', 'a-', 'a_'])
      expect((await client.createToken('t', { prefix, read: ['*'] })).prefix).toMatch(prefix);
  }
});
