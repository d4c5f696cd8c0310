// Graceful shutdown of nodes and gateways, and the probes that report it.

import { once } from 'node:events';
import { request } from 'node:http';
import { connect } from 'node:net';
import { createGateway, createNode, type NodeOptions } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { PARTITION_KINDS, startCounting } from '@mendlog/test-support/partition-kinds';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';

const BODY = '{"partitionId":"a","message":"1"}';
const write = (url: string, body = BODY) => fetch(`${url}/api/write`, { method: 'POST', body });
const statusOf = async (url: string) => (await fetch(url)).status;

/** Resolves once the server has the headers of a write, to a function that sends the body. */
async function beginWrite(url: string): Promise<() => Promise<number | undefined>> {
  const headers = { expect: '100-continue', 'content-length': BODY.length };
  const pending = request(`${url}/api/write`, { method: 'POST', headers }).on('error', () => {});
  await once(pending, 'continue');
  return async () => (await once(pending.end(BODY), 'response'))[0].resume().statusCode;
}

async function start(kind: string, shutdown: NodeOptions['shutdown'] = {}) {
  const folder = temporaryFolder();
  const node = await createNode({ id: 'n', dataDir: folder.path, ...(kind === 'node' ? { shutdown } : {}) });
  const gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: { n: node.url }, shutdown });
  return {
    url: kind === 'node' ? node.url : (gateway.urls[0] ?? ''),
    close: () => (kind === 'node' ? node : gateway).close(),
    async [Symbol.asyncDispose]() {
      await Promise.all([gateway.close(), node.close()]);
      folder[Symbol.dispose]();
    },
  };
}

const KINDS = ['node', 'gateway'];

test.each(KINDS)(
  'shutdown: a request in flight is answered, and new ones are rejected (%s)',
  async (kind) => {
    await using server = await start(kind);
    const { url } = server;
    expect(await statusOf(`${url}/readyz`)).toBe(200);
    const finishWrite = await beginWrite(url);
    const closed = server.close();
    const rejected = await write(url);
    expect(rejected.headers.get('connection')).toBe('close');
    expect(await rejected.json()).toMatchObject({ status: 503, code: 'UNAVAILABLE', isDraining: true });
    const overTrpc = await fetch(`${url}/trpc/cluster.layout`);
    expect(await overTrpc.json()).toMatchObject({ error: { data: { mendlog: { code: 'UNAVAILABLE' } } } });
    expect([await statusOf(`${url}/livez`), await statusOf(`${url}/readyz`)]).toEqual([200, 503]);
    expect(await finishWrite()).toBe(201);
    await closed;
  },
);

test.each(KINDS)('shutdown: calls are served during the delay (%s, delayMs=500)', async (kind) => {
  await using server = await start(kind, { delayMs: 500 });
  void server.close();
  const [ready, written] = await Promise.all([statusOf(`${server.url}/readyz`), write(server.url)]);
  expect([ready, written.status]).toEqual([503, 201]);
});

test('shutdown: every stored write of a tRPC WebSocket is answered', async () => {
  await using cluster = await BareCluster.start(1);
  const socket = new WebSocket(`${cluster.urlOf('n1')}/trpc`);
  await once(socket, 'open');
  let id = 0;
  const params = { path: 'records.append', input: JSON.parse(BODY) };
  const send = () => socket.send(JSON.stringify({ id: ++id, method: 'mutation', params }));
  let acknowledged = 0;
  let stopped: Promise<void> | undefined;
  socket.on('message', (text) => {
    if (JSON.parse(String(text)).result === undefined) return;
    if (++acknowledged === 20) stopped = cluster.stop('n1');
    else if (socket.readyState === socket.OPEN) send();
  });
  // Staggered, so that the calls are in different commits.
  for (let i = 0; i < 16; i++) setTimeout(send, i);
  expect((await once(socket, 'close'))[0]).toBe(4503);
  await stopped;
  await cluster.start('n1');
  expect(await cluster.contents('a')).toHaveLength(acknowledged);
});

test('shutdown: a stalled socket does not block shutdown (timeoutMs=50)', async () => {
  await using server = await start('node', { timeoutMs: 50 });
  const head = 'HTTP/1.1\r\nHost: localhost\r\n';
  const upgrade = `${head}Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${'A'.repeat(22)}==\r\n\r\n`;
  const port = Number(new URL(server.url).port);
  const sockets = [
    '',
    '\x16',
    `GET / ${head}`,
    'nonsense\r\n\r\n',
    `GET /none ${upgrade}`,
    `GET /trpc ${upgrade}`,
  ].map((text) => {
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => {});
    socket.write(text);
    return socket;
  });
  await beginWrite(server.url);
  await server.close();
  await expect(fetch(server.url)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
  for (const socket of sockets) socket.destroy();
});

test.each(PARTITION_KINDS)(
  'shutdown: forwarded writes and reads survive the restart of each node ($kind)',
  async ({ suffix }) => {
    await using cluster = await BareCluster.start(3);
    await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: cluster.urls });
    for (const [i, id] of cluster.ids.entries()) {
      const urls = [gateway.urls[0] ?? '', cluster.urlOf(cluster.ids[(i + 1) % 3] ?? '')];
      const failures: string[] = [];
      let calls = 0;
      let isStopped = false;
      const callers = Array.from({ length: 24 }, async (_, caller) => {
        const [url = '', partitionId] = [urls[caller % 2], `p${caller >> 1}${suffix}`];
        while (!isStopped) {
          const written = await write(url, JSON.stringify({ partitionId, message: 'x' }));
          for (const answer of [written, await fetch(`${url}/api/partitions/${partitionId}`)]) {
            const text = await answer.text();
            if (!answer.ok) failures.push(text);
          }
          calls++;
        }
      });
      await soon(
        'load',
        () => calls,
        (count) => count > 50,
      );
      await cluster.stop(id);
      isStopped = true;
      await Promise.all(callers);
      expect(failures).toEqual([]);
      await cluster.start(id);
      await cluster.allSeen();
      await soon(
        `the gateway to see ${id}`,
        async () => (await fetch(`${urls[0]}/api/health`)).text(),
        (text) => text.startsWith('{"status":"UP"'),
      );
    }
  },
);

test.each(PARTITION_KINDS)(
  'shutdown: no update of a key fails while each node restarts twice ($kind)',
  async ({ suffix }) => {
    await using cluster = await BareCluster.start(3);
    // Each client learns of a restart at its own time, so two nodes get writes for one partition.
    const clients = [...cluster.ids, ...cluster.ids].map((id) => cluster.client(id));
    await using counting = startCounting(
      clients.flatMap((client) => [...'abcdef'].map((name) => client.partition(name + suffix))),
    );
    await counting.progress();
    for (const id of [...cluster.ids, ...cluster.ids]) {
      await cluster.stop(id);
      await counting.progress();
      await cluster.start(id);
      await cluster.allSeen();
      await counting.progress();
    }
    expect(await counting.stop()).toEqual([]);
  },
);

test('probes: a node without a majority is live, but not ready', async () => {
  await using cluster = await BareCluster.start(3);
  const url = cluster.urlOf('n1');
  await cluster.stop('n2');
  await expect.poll(() => statusOf(`${url}/readyz`), { timeout: 15_000 }).toBe(200);
  await cluster.stop('n3');
  expect(await statusOf(`${url}/livez`)).toBe(200);
  const answer = await fetch(`${url}/readyz`);
  expect([answer.status, await answer.text()]).toEqual([503, 'no majority of nodes is reachable\n']);
});

test('probes: a restart that waits for /readyz before the next one fails no append', async () => {
  await using cluster = await BareCluster.start(3);
  await cluster.stop('n1');
  for (const [id, next] of [
    ['n1', 'n2'],
    ['n2', 'n3'],
    ['n3', 'n1'],
  ] as const) {
    await cluster.start(id);
    await expect
      .poll(() => statusOf(`${cluster.urlOf(id)}/readyz`), { interval: 1, timeout: 15_000 })
      .toBe(200);
    await cluster.stop(next);
    await cluster.withClient((client) =>
      Promise.all(['a', 'b', 'c', 'd'].map((name) => client.partition(name).append(id))),
    );
  }
});
