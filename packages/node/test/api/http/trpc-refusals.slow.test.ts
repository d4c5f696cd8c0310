// Whatever refuses a request under /trpc, a standard client finds the reason in `error.data.mendlog`.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { type ErrorCode, LIMITS } from '@mendlog/core';
import { createNode, type NodeHandler } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { CLOSED, gatewayOf } from '@mendlog/test-support/token-requests';
import { createTRPCUntypedClient, httpBatchLink, httpBatchStreamLink, httpLink } from '@trpc/client';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';

type Headers = Record<string, string>;

const FOREIGN = { origin: 'https://other.example' };
const LINKS = [httpLink, httpBatchLink, httpBatchStreamLink];
const refusal = (code: ErrorCode, text = '') => ({
  data: { mendlog: { code, message: expect.stringContaining(text) } },
});

/** Serves a handler of the path /logs, and returns the URL of that path. */
async function mount(handler: NodeHandler): Promise<string> {
  const server = createServer(handler).on('upgrade', handler.upgrade).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/logs`;
}

/** Sends queries by both methods and mutations, two at a time, through each link. */
async function expectRefused(
  base: string,
  expected: object,
  { headers = {}, suffix = '' }: { headers?: Headers; suffix?: string } = {},
): Promise<void> {
  const options = { url: `${base}/trpc`, headers };
  for (const link of LINKS) {
    const byGet = createTRPCUntypedClient({ links: [link(options)] });
    const byPost = createTRPCUntypedClient({ links: [link({ ...options, methodOverride: 'POST' })] });
    for (const call of [
      () => byGet.query(`records.scan${suffix}`, {}),
      () => byPost.query(`records.scan${suffix}`, {}),
      () => byGet.mutation(`records.append${suffix}`, {}),
    ])
      for (const { reason } of (await Promise.allSettled([call(), call()])) as PromiseRejectedResult[])
        expect(reason, `${base}, ${link.name}, ${call}: ${reason}`).toMatchObject(expected);
  }
}

async function handshakeRefusal(url: string, headers: Headers = {}): Promise<unknown> {
  const [, response] = await once(new WebSocket(url, { headers }), 'unexpected-response');
  return await json(response);
}

test('tRPC refusals: a foreign origin, a bad token and an unknown path (node, gateway, mounted)', async () => {
  await using cluster = await BareCluster.start(1, CLOSED);
  await using gateway = await gatewayOf(cluster);
  for (const url of [cluster.urlOf('n1'), gateway.url, await mount(cluster.node('n1').handler('/logs'))]) {
    await expectRefused(url, refusal('FORBIDDEN', 'allowedOrigins'), { headers: FOREIGN });
    await expectRefused(url, refusal('UNAUTHORIZED'));
    await expectRefused(url, refusal('UNAUTHORIZED'), { headers: { authorization: 'Bearer mendlog_x' } });
    await expectRefused(url, refusal('NOT_FOUND'), { suffix: 'X' });
    for (const path of ['/trpc', '/trpc?batch=1', '/trpc/', '/trpc/binary'])
      expect(await (await fetch(url + path)).json(), path).toMatchObject({ error: refusal('NOT_FOUND') });
    expect(await (await fetch(`${url}/trpcx`)).json()).toMatchObject({ code: 'NOT_FOUND' });
    expect(await handshakeRefusal(`${url}/trpc`, FOREIGN)).toMatchObject({ error: refusal('FORBIDDEN') });
    expect(await handshakeRefusal(`${url}/trpc/x`)).toMatchObject({ error: refusal('NOT_FOUND') });
  }
});

test('tRPC refusals: a URL or a body that is too long (node, gateway)', async () => {
  await using cluster = await BareCluster.start(1);
  await using gateway = await gatewayOf(cluster, { access: 'open', secret: undefined });
  for (const url of [`${cluster.urlOf('n1')}/trpc`, `${gateway.url}/trpc`])
    for (const link of LINKS) {
      const api = createTRPCUntypedClient({ links: [link({ url })] });
      await expect(api.query('records.get', { key: 'k'.repeat(20_000) })).rejects.toMatchObject(
        refusal('TOO_LARGE', 'POST'),
      );
      const message = 'm'.repeat(LIMITS.jsonBodyBytesMax);
      await expect(api.mutation('records.append', { message })).rejects.toMatchObject(
        refusal('TOO_LARGE', `${LIMITS.jsonBodyBytesMax} bytes`),
      );
    }
});

test('tRPC refusals: the limits of a caller', async () => {
  await using cluster = await BareCluster.start(1, {
    limits: { bytesPerSecond: 1, connectionsPerAddress: 1 },
  });
  const url = cluster.urlOf('n1');
  await fetch(`${url}/api/write`, { method: 'POST', body: '{}'.padEnd(10_000) });
  await expectRefused(url, refusal('RATE_LIMITED'));
  const socket = new WebSocket(`${url}/trpc`);
  await once(socket, 'open');
  expect(await handshakeRefusal(`${url}/trpc`)).toMatchObject({ error: refusal('RATE_LIMITED') });
  socket.terminate();
});

/** Resolves once the server waits for the body of a mutation. */
async function beginMutation(url: string, bytes: number) {
  const headers = { expect: '100-continue', 'content-type': 'application/json', 'content-length': bytes };
  const pending = request(`${url}/trpc/records.append`, { method: 'POST', headers }).on('error', () => {});
  await once(pending, 'continue');
  return pending;
}

test('tRPC refusals: overload', async () => {
  await using cluster = await BareCluster.start(1);
  const url = cluster.urlOf('n1');
  const count = (0.75 * LIMITS.nodeCallBytesMax) / LIMITS.jsonBodyBytesMax;
  const pending = await Promise.all(
    Array.from({ length: count }, () => beginMutation(url, LIMITS.jsonBodyBytesMax)),
  );
  for (const link of LINKS) {
    const api = createTRPCUntypedClient({ links: [link({ url: `${url}/trpc`, methodOverride: 'POST' })] });
    await expect(api.query('records.scan', {})).rejects.toMatchObject(refusal('OVERLOADED'));
  }
  for (const one of pending) one.destroy();
});

test('tRPC refusals: a node that is shutting down', async () => {
  await using cluster = await BareCluster.start(1);
  const url = cluster.urlOf('n1');
  const pending = await beginMutation(url, 2);
  const stopped = cluster.stop('n1');
  await expect.poll(async () => (await fetch(`${url}/api/partitions`)).status).toBe(503);
  await expectRefused(url, refusal('UNAVAILABLE', 'shutting down'));
  expect(await handshakeRefusal(`${url}/trpc`)).toMatchObject({ error: refusal('UNAVAILABLE') });
  pending.destroy();
  await stopped;
});

test.each([false, true])(
  "tRPC refusals: the application's login, and a closed node (worker=%s)",
  async (worker) => {
    using folder = temporaryFolder();
    await using node = await createNode({ dataDir: folder.path, worker });
    const guarded = await mount(node.handler('/logs', { authorize: () => false }));
    await expectRefused(guarded, refusal('UNAUTHORIZED', 'sign in'));
    expect(await handshakeRefusal(`${guarded}/trpc`)).toMatchObject({ error: refusal('UNAUTHORIZED') });
    const open = await mount(node.handler('/logs', { open: true }));
    await expectRefused(open, refusal('FORBIDDEN'), { headers: FOREIGN });
    await node.close();
    await expectRefused(open, refusal(worker ? 'CLOSED' : 'UNAVAILABLE'));
  },
);

test('tRPC refusals: a subscription over an EventSource', async () => {
  await using cluster = await BareCluster.start(1);
  const url = await mount(cluster.node('n1').handler('/logs', { authorize: () => false }));
  const program = `
    import { createTRPCClient, httpSubscriptionLink } from '@trpc/client';
    const api = createTRPCClient({ links: [httpSubscriptionLink({ url: '${url}/trpc' })] });
    api.records.tail.subscribe({ partitionId: 'p' }, { onError: ({ data }) => console.log(JSON.stringify({ data })) });`;
  const flags = ['--experimental-eventsource', '--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, flags, {
    cwd: import.meta.dirname,
    timeout: 20_000,
  });
  expect(JSON.parse(stdout)).toMatchObject(refusal('UNAUTHORIZED', 'sign in'));
});
