// Messages sent in one event-loop iteration become one socket write, in both directions.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { soon } from '@mendlog/test-support/eventually';
import { listenLocally } from '@mendlog/test-support/listen';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { decodeResponse, encodeRequest } from '../src/messages.ts';
import { PROTOCOLS } from '../src/protocol.ts';
import { CorkedWriter } from '../src/websocket.ts';
import { TestServer } from './test-server.ts';

/** Writes as they come to the stream's lowest level. */
function countWrites(socket: Socket): { count: number } {
  const writes = { count: 0 };
  const { _write, _writev } = socket;
  socket._write = (...args) => {
    writes.count++;
    _write.apply(socket, args);
  };
  if (_writev === undefined) throw new Error('the socket writes one chunk at a time');
  socket._writev = (...args) => {
    writes.count++;
    _writev.apply(socket, args);
  };
  return writes;
}

test('corked writer: a hundred messages in one event-loop iteration share a socket write, and later ones use another', async () => {
  await using server = await TestServer.start();
  const socket = new WebSocket(`${server.url.replace('http', 'ws')}/trpc/binary`, [...PROTOCOLS]);
  const received: Uint8Array[] = [];
  socket.on('message', (bytes: Buffer) => received.push(bytes));
  const upgraded = once(socket, 'upgrade');
  const opened = once(socket, 'open');
  const [response] = await upgraded;
  await opened;
  const writes = countWrites(response.socket);
  const writer = new CorkedWriter(socket, response.socket);
  const sendCall = (id: number) =>
    writer.send(encodeRequest({ id, type: 'query', path: 'echo', input: id, timeoutMs: 5000 }));
  for (let id = 1; id <= 100; id++) sendCall(id);
  expect(writes.count).toBe(0);
  await soon('all answers', () => received.length === 100);
  expect(writes.count).toBe(1);
  sendCall(101);
  await soon('one more', () => received.length === 101);
  expect(writes.count).toBe(2);
  expect(received.map((bytes) => decodeResponse(bytes).id)).toEqual(
    Array.from({ length: 101 }, (_, i) => i + 1),
  );
  socket.terminate();
});

test('corked writer: requests in one event-loop iteration share a socket write, and so do responses', async () => {
  await using server = await TestServer.start();
  // Between the two, chunks are seen as they were written.
  const seen: { up: number; down: number } = { up: 0, down: 0 };
  const relay = createServer((near) => {
    const far = connect(Number(new URL(server.url).port), '127.0.0.1');
    near.on('data', (chunk) => {
      seen.up++;
      far.write(chunk);
    });
    far.on('data', (chunk) => {
      seen.down++;
      near.write(chunk);
    });
    for (const socket of [near, far]) {
      socket.on('error', () => {});
      socket.on('close', () => {
        near.destroy();
        far.destroy();
      });
    }
  });
  const { call } = await server.connectOpen({ url: await listenLocally(relay) });
  const before = { ...seen };
  const sent = Array.from({ length: 200 }, (_, i) => i);
  expect(await Promise.all(sent.map((i) => call.echo.query(i)))).toEqual(sent);
  // One each, unless the kernel cuts them.
  expect(seen.up - before.up).toBeLessThan(5);
  expect(seen.down - before.down).toBeLessThan(5);
  relay.close();
});

test('corked writer: a socket that closes before the flush does no harm', async () => {
  await using server = await TestServer.start();
  const leaving = await server.connectOpen();
  const staying = await server.connectOpen();
  const ended = Promise.allSettled([leaving.call.echo.query(1), leaving.call.echo.query(2)]);
  leaving.close();
  for (const end of await ended) expect(end).toMatchObject({ status: 'rejected' });
  expect(await staying.call.echo.query(3)).toBe(3);
});
