// The JSON WebSocket for standard tRPC clients: it shares the connection limit with binary connections, and is closed
// if it ignores pings.

import { createServer, type Server } from 'node:http';
import { soon } from '@mendlog/test-support/eventually';
import { ConnectionFaults } from '@mendlog/transport/connection-faults';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { JsonSockets, type JsonSocketsOptions } from '../../../src/api/http/json-sockets.ts';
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
    otherClients: () => 0,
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

test('JSON sockets: the connection limit is shared with other clients (max=3, others=2)', async () => {
  await using served = await serve({ connectionsMax: 3, otherClients: () => 2 });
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
