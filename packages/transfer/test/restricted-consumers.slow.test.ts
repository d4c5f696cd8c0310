// Only the named tokens run a restricted consumer, by whichever way they call and whatever else changes.
import { type Client, createClient } from '@mendlog/client';
import { createGateway } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { renewAt } from '@mendlog/test-support/token-requests';
import { expect, test } from 'vitest';
import { backupCluster, restoreCluster } from '../src/index.ts';

const secret = 'the secret of these clusters';
const CLOSED = { secret, access: 'tokens' } as const;
const RENEWAL = { partitionId: 'api', name: 'archive', owner: 'me', from: 'start', release: true } as const;

function outcomeOf(call: Promise<unknown>) {
  return call.then(
    () => 'allowed',
    ({ code }) => code,
  );
}

function consume(client: Client) {
  const stop = new AbortController();
  return outcomeOf(
    client
      .partition('api')
      .consume('archive', () => {}, { signal: stop.signal, onActive: () => stop.abort() }),
  );
}

test('consumer restriction: enforced by every node and gateway, and persists until it is explicitly removed', async () => {
  await using cluster = await BareCluster.start(3, CLOSED);
  const admin = cluster.client('n1', { secret });
  const [mirror, reader] = [
    await admin.createToken('mirror', { read: ['*'] }),
    await admin.createToken('reader', { read: ['*'] }),
  ];
  await admin.createPartition('api', { waitFor: 'archive' });
  await admin.consumers.restrict('api', 'archive', { tokens: [mirror.id] });
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls, ...CLOSED });
  for (const [{ token }, expected] of [
    [mirror, 'allowed'],
    [reader, 'FORBIDDEN'],
  ] as const) {
    await using client = createClient({ nodes: gateway.urls, token });
    for (const url of [...gateway.urls, ...Object.values(cluster.urls)])
      expect(await outcomeOf(renewAt(url, token, { ...RENEWAL, callerToken: mirror.id }))).toBe(expected);
    await expect(client.consumers.restrict('api', 'archive', { tokens: null })).rejects.toMatchObject({
      code: 'FORBIDDEN',
    });
  }

  await admin.partition('api').update({ waitFor: null });
  expect(await admin.consumers.reset('api', 'archive', { to: 'start' })).toMatchObject({
    tokens: [mirror.id],
  });
  await admin.consumers.remove('api', 'archive');
  await backupCluster(admin, { to: cluster.dataDirOf('backups') });
  await using restored = await BareCluster.start(1, CLOSED);
  const owner = restored.client('n1', { secret });
  await restoreCluster(owner, { from: cluster.dataDirOf('backups'), tokens: true });
  const as = ({ token }: typeof mirror) => consume(restored.client('n1', { token }));
  expect([await as(reader), await as(mirror), await consume(owner)]).toEqual([
    'FORBIDDEN',
    'allowed',
    'allowed',
  ]);
  await owner.consumers.restrict('api', 'archive', { tokens: null });
  expect(await as(reader)).toBe('allowed');
});

test('consumer restriction: limited in number, and rejects a gateway that sends no token id', async () => {
  await using cluster = await BareCluster.start(1);
  const names = ['archive', ...Array.from({ length: 99 }, (_, i) => `c${i}`)];
  const { consumers } = cluster.client('n1');
  for (const name of [...names, 'archive']) await consumers.restrict('api', name, { tokens: [] });
  await expect(consumers.restrict('api', 'more', { tokens: [] })).rejects.toMatchObject({
    code: 'TOO_LARGE',
  });
  await expect(
    cluster.ask('n1', (call) => call.consuming.renew.mutate({ ...RENEWAL, callerGrants: { read: ['*'] } })),
  ).rejects.toThrow('restricted');
});
