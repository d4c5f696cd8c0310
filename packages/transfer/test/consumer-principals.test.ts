// A consumer belongs to whoever first ran it, so that no other reader makes it miss records.
import type { Client, CreateTokenOptions } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { CLOSED, gatewayOf, renewAt } from '@mendlog/test-support/token-requests';
import { expect, test } from 'vitest';
import { backupCluster, restoreCluster } from '../src/index.ts';

const { secret } = CLOSED;
const READ = { read: ['*'] };

function consume(client: Client, name = 'billing'): Promise<string> {
  const stop = new AbortController();
  return client
    .partition('orders')
    .consume(name, () => {}, { signal: stop.signal, onActive: () => stop.abort() })
    .then(
      () => 'allowed',
      ({ code }) => code,
    );
}

function holders(cluster: BareCluster) {
  return async (issuer: Client, name: string, grants: CreateTokenOptions = READ) =>
    cluster.client('n1', { token: (await issuer.createToken(name, grants)).token });
}

test('consumer principal: a replaced token continues, and no other reader or its descendants do', async () => {
  await using cluster = await BareCluster.start(1, { secret });
  const [owner, holder] = [cluster.client('n1', { secret }), holders(cluster)];
  const admin = await holder(owner, 'admin', { ...READ, administer: ['*'] });
  const analyst = await holder(owner, 'analyst');
  const first = await owner.createToken('service', READ);
  expect(await consume(cluster.client('n1', { token: first.token }))).toBe('allowed');
  await owner.revokeToken(first.id);
  const callers = {
    analyst,
    impostor: await holder(analyst, 'service'),
    owner,
    admin,
    replaced: await holder(owner, 'service'),
    replacedByAdmin: await holder(admin, 'service'),
  };
  for (const afterwards of [() => owner.consumers.reset('orders', 'billing', { to: 'start' }), () => {}]) {
    for (const [who, client] of Object.entries(callers))
      expect(await consume(client), who).toBe(
        ['analyst', 'impostor'].includes(who) ? 'FORBIDDEN' : 'allowed',
      );
    await afterwards();
  }

  await owner.consumers.restrict('orders', 'billing', { tokens: null });
  expect([await consume(analyst), await consume(callers.replaced)]).toEqual(['allowed', 'FORBIDDEN']);
  expect([await consume(owner, 'own'), await consume(analyst, 'own')]).toEqual(['allowed', 'FORBIDDEN']);
  const unnamed = [await holder(owner, 'unnamed'), await holder(owner, 'unnamed')] as const;
  expect([await consume(unnamed[0], 'c'), await consume(unnamed[1], 'c')]).toEqual(['allowed', 'FORBIDDEN']);
});

test('consumer principal: one that ran anonymously goes to its first token', async () => {
  await using cluster = await BareCluster.start(1, { secret, access: 'open' });
  const [owner, holder] = [cluster.client('n1', { secret }), holders(cluster)];
  const outcomes = [];
  for (const client of [cluster.client('n1'), await holder(owner, 'service'), await holder(owner, 'analyst')])
    outcomes.push(await consume(client));
  expect(outcomes).toEqual(['allowed', 'allowed', 'FORBIDDEN']);
});

test('consumer principal: holds through every node and gateway, and after a restore', async () => {
  await using cluster = await BareCluster.start(3, { secret });
  await using gateway = await gatewayOf(cluster);
  const owner = cluster.client('n1', { secret });
  await owner.partition('orders').append(1);
  const [service, analyst] = [
    await owner.createToken('service', READ),
    await owner.createToken('analyst', READ),
  ];
  expect(await consume(cluster.client('n1', { token: service.token }))).toBe('allowed');
  const claim = {
    partitionId: 'orders',
    name: 'billing',
    owner: 'me',
    callerToken: null,
    callerGrants: { administer: ['*'], read: ['*'] },
    from: 'start' as const,
  };
  for (const url of [gateway.url, ...Object.values(cluster.urls)])
    await expect(renewAt(url, analyst.token, claim)).rejects.toMatchObject({ code: 'FORBIDDEN' });

  const from = cluster.dataDirOf('backups');
  await backupCluster(owner, { to: from });
  await using restored = await BareCluster.start(1, { secret });
  await restoreCluster(restored.client('n1', { secret }), { from, tokens: true });
  const as = ({ token }: typeof service) => consume(restored.client('n1', { token }));
  expect([await as(analyst), await as(service)]).toEqual(['FORBIDDEN', 'allowed']);
});
