// The JSON WebSocket for standard tRPC clients: it has a limit of its own, and is closed
// if it ignores pings.

import { createServer, type Server } from 'node:http';
import { PassThrough } from 'node:stream';
import { LIMITS } from '@mendlog/core';
import { soon } from '@mendlog/test-support/eventually';
import { ConnectionFaults } from '@mendlog/transport/connection-faults';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { JsonSockets, type JsonSocketsOptions } from '../../../src/api/http/json-sockets.ts';
import { ViewerConnections } from '../../../src/api/http/viewer-connections.ts';
import { router } from '../../../src/process/all-calls.ts';

interface Served extends AsyncDisposable {
  readonly sockets: JsonSockets;
  readonly faults: ConnectionFaults;
  readonly url: string;
}

async function serve(options: Partial<JsonSocketsOptions>): Promise<Served> {
  const faults = new ConnectionFaults({ warn() {} });
  const createContext = () => {
    throw new Error('no connection of these tests sends its parameters');
  };
  const sockets = new JsonSockets({
    router,
    runtime: systemRuntime,
    createContext,
    outputOf: () => ({}),
    faults,
    connectionsMax: 10,
    ...options,
  });
  const server: Server = createServer();
  server.on('upgrade', (request, socket, head) => sockets.handleUpgrade(request, socket, head));
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const address = server.address();
  const port = typeof address === 'object' ? address?.port : undefined;
  return {
    sockets,
    faults,
    url: `ws://127.0.0.1:${port}/trpc?connectionParams=1`,
    async [Symbol.asyncDispose]() {
      sockets.close();
      server.closeAllConnections();
      await new Promise((resolve) => {
        server.close(resolve);
      });
    },
  };
}

test('JSON sockets: a socket that ignores pings is closed, and the others stay open (pingMs=20)', async () => {
  await using served = await serve({ pingMs: 20 });
  const gone = new WebSocket(served.url, { autoPong: false });
  const there = new WebSocket(served.url);
  gone.on('error', () => {});
  await soon(
    'the end of the silent one',
    () => served.faults.counts.get('silent'),
    (count) => count === 1,
  );
  await soon(
    'one connection',
    () => served.sockets.connections,
    (count) => count === 1,
  );
  expect(there.readyState).toBe(WebSocket.OPEN);
  there.terminate();
});

test('JSON sockets: a connection beyond the limit is refused (max=1)', async () => {
  await using served = await serve({ connectionsMax: 1 });
  const first = new WebSocket(served.url);
  await new Promise((resolve) => first.once('open', resolve));
  const second = new WebSocket(served.url);
  const refused = await new Promise((resolve) => {
    second.once('unexpected-response', (_, { statusCode }) => resolve(statusCode));
  });
  expect(refused).toBe(503);
  expect(served.faults.counts.get('too-many-connections')).toBe(1);
  first.terminate();
});

test('JSON sockets: a page that asks for beats gets them, and need not answer (pingMs=20)', async () => {
  await using served = await serve({ pingMs: 20 });
  const page = new WebSocket(`${served.url}&beats=1`, { autoPong: false });
  const texts: string[] = [];
  page.on('message', (text) => texts.push(String(text)));
  await soon(
    'many beats',
    () => texts.length,
    (count) => count > 20,
  );
  expect(texts.filter((text) => !/^PONG \d+$/.test(text))).toEqual([]);
  expect(served.sockets.connections).toBe(1);
  page.terminate();
});

test('JSON sockets: only some may hold a large unfinished request (connectionsMax=2)', async () => {
  const most = LIMITS.connectionsMax;
  using _restored = { [Symbol.dispose]: () => void Reflect.set(LIMITS, 'connectionsMax', most) };
  Reflect.set(LIMITS, 'connectionsMax', 2);
  await using served = await serve({});
  for (let i = 0; i < 5; i++) {
    const socket = new WebSocket(served.url).on('error', () => {});
    socket.on('open', () => socket.send('x'.repeat(100_000), { fin: false }));
  }
  await soon(
    'three closed sockets',
    () => [served.faults.counts.get('too-many-connections'), served.sockets.connections].join(),
    (counts) => counts === '3,2',
  );
});

test('viewer connections: a low limit on open files is warned of once, and leaves files for the store (files=20)', () => {
  const warnings: string[] = [];
  const viewers = new ViewerConnections(
    { log: { warn: (text) => void warnings.push(text) }, node: 'n1' },
    20,
  );
  const first = new PassThrough();
  const refusals = [first, ...Array.from({ length: 10 }, () => new PassThrough())].map((one) =>
    viewers.admit(one),
  );
  expect(refusals.findIndex(Boolean)).toBe(10);
  expect(refusals[10]).toMatchObject({ code: 'OVERLOADED', details: { limit: 'openFiles', max: 10 } });
  expect(warnings).toEqual([expect.stringMatching(/n1 has 8 .* limit of 10.*ulimit -n/)]);
  first.emit('close');
  expect(viewers.admit(new PassThrough())).toBeUndefined();
});
