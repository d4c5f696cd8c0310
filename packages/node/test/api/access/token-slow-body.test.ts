// A call is refused if its token is revoked or expires between the headers and the body of the request.
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { CLOSED, gatewayOf, ownerOf, statusOf } from '@mendlog/test-support/token-requests';
import { expect, test } from 'vitest';

const GRANTS = { put: ['p'], append: ['p'], administer: ['p'], read: ['p'] };
const CALLS: readonly (readonly [string, string, object])[] = [
  ['PUT', '/api/keys/p/k', { message: '1' }],
  ['POST', '/api/write/p', {}],
  ['POST', '/api/ingest/p', {}],
  ['POST', '/v1/logs', {}],
  ['POST', '/loki/api/v1/push', { streams: [] }],
  ['POST', '/trpc/records.append', { partitionId: 'p', message: '1' }],
  ['POST', '/trpc/partitions.drop', { partitionId: 'p' }],
];

/** Sends the headers of every call. The result sends the bodies, and resolves to the distinct statuses. */
async function begin(urls: readonly string[], token: string): Promise<() => Promise<number[]>> {
  const begun = urls.flatMap((url) =>
    CALLS.map(async ([method, path, input]) => {
      const body = JSON.stringify(input);
      const headers = {
        authorization: `Bearer ${token}`,
        'content-type': 'application/json',
        'content-length': body.length,
        expect: '100-continue',
      };
      const sent = request(url + path, { method, headers, agent: false });
      const responded = once(sent, 'response') as Promise<[IncomingMessage]>;
      await once(sent, 'continue');
      return async () => {
        sent.end(body);
        return (await responded)[0].resume().statusCode ?? 0;
      };
    }),
  );
  const ends = await Promise.all(begun);
  return async () => [...new Set(await Promise.all(ends.map((end) => end())))];
}

test('tokens: a body that arrives after revocation, expiry or the end of the lease is refused', async () => {
  await using cluster = await BareCluster.start(2, { ...CLOSED, replicationFactor: 2, tokenLeaseMs: 1000 });
  await using gateway = await gatewayOf(cluster, { replicationFactor: 2, tokenLeaseMs: 1000 });
  await using owner = ownerOf(cluster);
  await owner.partition('p').append('kept', { consistency: 'ALL' });
  const urls = [cluster.urlOf('n1'), gateway.url];
  const untilStatus = async (status: number, token: string) => {
    for (const url of urls)
      await soon(
        `status ${status}`,
        () => statusOf(url, token),
        (seen) => seen === status,
      );
  };
  const started = async (options: object = {}) => {
    const created = await owner.createToken('slow', { ...GRANTS, ...options });
    await untilStatus(200, created.token);
    return { ...created, finish: await begin(urls, created.token) };
  };
  const [revoked, leased, expired] = [
    await started(),
    await started(),
    await started({ expiresAt: new Date(Date.now() + 1500) }),
  ];

  await owner.revokeToken(revoked.id);
  for (const { token, finish } of [revoked, expired]) {
    await untilStatus(401, token);
    expect(await finish()).toEqual([401]);
  }
  await cluster.stop('n2');
  await untilStatus(503, leased.token);
  expect(await leased.finish()).toEqual([503]);
  const scan = await owner.partition('p').scan({ consistency: 'ONE' }).next();
  expect(scan.value).toMatchObject({ value: 'kept' });
});
