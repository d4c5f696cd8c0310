// A node's HTTP handler mounted in an application's server, beside the application's own routes, with a client that
// connects through that server.
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import { createClient } from '@mendlog/client';
import { createNode, type MendlogNode, type NodeHandler } from '@mendlog/node';
import { listenLocally } from '@mendlog/test-support/listen';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import express from 'express';
import fastify from 'fastify';
import { Hono } from 'hono';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

type Framework = (handler: NodeHandler) => Promise<Server>;

const FRAMEWORKS: Readonly<Record<string, Framework>> = {
  'node:http': async (handler) => {
    const own: RequestListener = (_, response) => response.end('of the app');
    return createServer((request, response) => handler(request, response, () => own(request, response)));
  },
  express: async (handler) => {
    const app = express();
    app.use(handler);
    app.use(express.json());
    app.get('/own', (_, response) => void response.send('of the app'));
    return createServer(app);
  },
  fastify: async (handler) => {
    const app = fastify({
      serverFactory: (own) =>
        createServer((request, response) => handler(request, response, () => own(request, response))),
    });
    app.get('/own', async () => 'of the app');
    await app.ready();
    return app.server;
  },
  hono: async (handler) => {
    const app = new Hono();
    app.get('/own', (context) => context.text('of the app'));
    const own = getRequestListener(app.fetch);
    return createServer((request, response) => handler(request, response, () => own(request, response)));
  },
};

const SETUPS = Object.entries(FRAMEWORKS).flatMap(([name, start]) => [
  [name, start, false] as const,
  [`${name}, worker`, start, true] as const,
]);

describe.each(SETUPS)('mounted handler (%s)', (name, start, worker) => {
  const folder = temporaryFolder();
  let node: MendlogNode;
  let server: Server;
  let url: string;

  beforeAll(async () => {
    node = await createNode({ dataDir: folder.path, worker });
    const handler = node.handler('/logs', { open: true });
    server = await start(handler);
    server.on('upgrade', handler.upgrade);
    url = await listenLocally(server);
  });

  afterAll(async () => {
    await node.close();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    folder[Symbol.dispose]();
  });

  test(`mounted handler: REST is served under the mount path, and the app serves all other paths (${name})`, async () => {
    const body = JSON.stringify({ partitionId: 'events', message: 'hello' });
    const written = await fetch(`${url}/logs/api/write`, { method: 'POST', body });
    expect(written.status).toBe(201);
    expect(await (await fetch(`${url}/logs/api/read/events/1`)).json()).toMatchObject({ message: 'hello' });
    expect(await (await fetch(`${url}/own`)).text()).toBe('of the app');
    expect((await fetch(`${url}/logs/own`)).status).toBe(404);
  });

  test(`mounted handler: a client reaches the node through the host server (${name})`, async () => {
    await using client = createClient({ nodes: [`${url}/logs`] });
    const { id } = await client.partition('orders').append('tea');
    expect(await client.partition('orders').read(id)).toMatchObject({ value: 'tea' });
  });
});

test.each([false, true])(
  'mounted handler: a request whose body a parser has already consumed is rejected (worker=%s)',
  async (worker) => {
    using folder = temporaryFolder();
    await using node = await createNode({ dataDir: folder.path, worker });
    const app = express();
    app.use(express.json());
    app.use(node.handler('/logs', { open: true }));
    const server = createServer(app);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const headers = { 'content-type': 'application/json' };
    const body = JSON.stringify({ partitionId: 'events', message: 'hello' });
    const { port } = server.address() as AddressInfo;
    const response = await fetch(`http://127.0.0.1:${port}/logs/api/write`, {
      method: 'POST',
      headers,
      body,
    });
    expect(response.status).toBe(400);
    expect(await response.json()).toMatchObject({
      detail: expect.stringContaining('before any body parser'),
    });
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  },
);

test.each([
  ['paused it', [201, 200], (request: IncomingMessage) => request.pause()],
  ['set its encoding', [400, 400], (request: IncomingMessage) => request.setEncoding('utf8')],
])('mounted handler: a request of any size is answered if the app has %s', async (_, statuses, prepare) => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  const handler = node.handler('/logs', { open: true });
  await using server = createServer((request, response) => handler(prepare(request), response));
  const url = await listenLocally(server);
  for (const bytes of [5, 200_000]) {
    const body = JSON.stringify({ partitionId: 'events', message: 'x'.repeat(bytes) });
    const headers = { 'content-type': 'application/json' };
    for (const [i, path] of ['api/write', 'trpc/records.append'].entries()) {
      const response = await fetch(`${url}/logs/${path}`, { method: 'POST', headers, body });
      expect(response.status, await response.text()).toBe(statuses[i]);
    }
  }
  server.closeAllConnections();
});

test('mounted handler: an invalid mount path throws BAD_CONFIG, and a path that only shares its prefix goes to the app', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  expect(() => node.handler('logs', { open: true })).toThrow(/expected a path like \/mendlog/);
  const handler = node.handler('/logs/', { open: true });
  const passed: unknown[] = [];
  const server = createServer((request, response) =>
    handler(request, response, () => {
      passed.push(request.url);
      response.end();
    }),
  );
  const url = await listenLocally(server);
  for (const path of ['/logsof', '/', '/logs/api/health', '/logs?x']) await fetch(`${url}${path}`);
  expect(passed).toEqual(['/logsof', '/']);
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});
