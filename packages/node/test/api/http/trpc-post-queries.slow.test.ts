// A tRPC query may be sent by POST, so that its input need not fit into a URL. It stays a read.
import { once } from 'node:events';
import { request } from 'node:http';
import { LIMITS } from '@mendlog/core';
import type { AppRouter } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { CLOSED, gatewayOf, ownerOf } from '@mendlog/test-support/token-requests';
import {
  createTRPCClient,
  createTRPCUntypedClient,
  httpBatchLink,
  httpBatchStreamLink,
  httpLink,
  isTRPCClientError,
} from '@trpc/client';
import { expect, test } from 'vitest';
import { API } from '../../../src/process/all-calls.ts';

const POST = { methodOverride: 'POST' } as const;
const JSON_TYPE = { 'content-type': 'application/json' };
const pathsOf = (wanted: string) =>
  [...API.procedures].flatMap(([path, { type }]) => (type === wanted ? path : []));
const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'served',
    (error) => (isTRPCClientError<AppRouter>(error) && error.data?.mendlog.code) || error,
  );

test('queries by POST: each has the outcome that it has by GET, for every caller and link (node, gateway)', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  await using gateway = await gatewayOf(cluster);
  await using owner = ownerOf(cluster);
  await owner.partition('p').put('k', 'v');
  const { token } = await owner.createToken('reader', { read: ['p'] });
  const outcomes = new Set<unknown>();
  for (const url of [`${cluster.urlOf('n1')}/trpc`, `${gateway.url}/trpc`])
    for (const headers of [{}, { authorization: `Bearer ${token}` }]) {
      const clients = [
        httpLink({ url, headers }),
        httpLink({ url, headers, ...POST }),
        httpBatchLink({ url, headers, ...POST }),
        httpBatchStreamLink({ url, headers, ...POST }),
      ].map((link) => createTRPCUntypedClient({ links: [link] }));
      for (const path of pathsOf('query')) {
        const [byGet, ...byPost] = await Promise.all(
          clients.map((api) => outcomeOf(api.query(path, { partitionId: 'p' }))),
        );
        expect(byPost, path).toEqual([byGet, byGet, byGet]);
        outcomes.add(byGet);
      }
    }
  expect([...outcomes]).toEqual(
    expect.arrayContaining(['served', 'BAD_REQUEST', 'UNAUTHORIZED', 'FORBIDDEN']),
  );
});

test('queries by POST: no mutation runs by GET, or in a batch of queries', async () => {
  await using cluster = await BareCluster.start(1);
  const url = `${cluster.urlOf('n1')}/trpc`;
  const input = { partitionId: 'p', message: 'm' };
  for (const link of [httpLink, httpBatchLink, httpBatchStreamLink]) {
    const api = createTRPCUntypedClient({ links: [link({ url })] });
    for (const path of pathsOf('mutation'))
      expect(await outcomeOf(api.query(path, input)), path).toBe('METHOD_NOT_ALLOWED');
  }
  for (const paths of ['records.scan,records.append', 'records.append,records.scan']) {
    const body = JSON.stringify({ 0: input, 1: input });
    expect(
      (await fetch(`${url}/${paths}?batch=1`, { method: 'POST', headers: JSON_TYPE, body })).status,
    ).toBe(400);
  }
  expect(await cluster.recordsOn('n1')).toBe(0);
});

test.each([httpBatchLink, httpBatchStreamLink])(
  'queries by POST: the body of a batch is charged once to the rate limit and to admission control (%o)',
  async (link) => {
    await using cluster = await BareCluster.start(1, { limits: { bytesPerSecond: 4_000_000 } });
    const key = 'k'.repeat(1000);
    await cluster.client('n1').partition('p').put(key, 'v');
    const api = createTRPCClient<AppRouter>({
      links: [link({ url: `${cluster.urlOf('n1')}/trpc`, ...POST })],
    });
    const calls = 600;
    expect(calls * calls * key.length).toBeGreaterThan(LIMITS.nodeCallBytesMax);
    const gets = Array.from({ length: calls }, () =>
      outcomeOf(api.records.get.query({ partitionId: 'p', key })),
    );
    expect(new Set(await Promise.all(gets))).toEqual(new Set(['served']));
  },
);

test('queries by POST: a batch pays for its whole body, even if only one call is admitted', async () => {
  await using cluster = await BareCluster.start(1, { limits: { bytesPerSecond: 1000 } });
  const url = `${cluster.urlOf('n1')}/trpc`;
  const paths = `${'none,'.repeat(200)}retention.list`;
  const body = '{}'.padEnd(100_000);
  expect((await fetch(`${url}/${paths}?batch=1`, { method: 'POST', headers: JSON_TYPE, body })).status).toBe(
    207,
  );
  expect((await fetch(`${url}/retention.list`)).status).toBe(429);
});

test('queries by POST: batches return their capacity', async () => {
  await using cluster = await BareCluster.start(1);
  const url = `${cluster.urlOf('n1')}/trpc/retention.list,retention.list?batch=1`;
  const body = '{}'.padEnd(LIMITS.jsonBodyBytesMax);
  for (let bytes = 0; bytes < LIMITS.nodeCallBytesMax; bytes += body.length)
    expect(await (await fetch(url, { method: 'POST', headers: JSON_TYPE, body })).text()).not.toContain(
      'error',
    );
});

test('queries by POST: a call that needs no token does not wait for its body', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  const open = [...API.procedures].filter(([, { needs }]) => needs === 'nothing');
  expect(open).not.toEqual([]);
  for (const [path] of open)
    for (const length of [{ 'content-length': '1000' }, { 'transfer-encoding': 'chunked' }]) {
      const pending = request(`${cluster.urlOf('n1')}/trpc/${path}`, {
        method: 'POST',
        headers: { ...JSON_TYPE, ...length },
      });
      pending.write('{');
      const [response] = await once(pending, 'response');
      expect(response.statusCode).toBe(200);
      pending.destroy();
    }
});
