// What a connection can make the server hold is bounded, in requests and in responses.
import * as fc from 'fast-check';
import { pack } from 'msgpackr';
import { expect, test, vi } from 'vitest';
import { encodeRequest, hasMoreValuesThan } from '../src/messages.ts';
import { TestServer } from './test-server.ts';

test('memory: values are counted without decoding them', async () => {
  const long = fc
    .constantFrom(300, 70_000)
    .chain((length) => fc.constantFrom<unknown>('x'.repeat(length), Buffer.alloc(length)));
  const value = fc.oneof(
    fc.integer(),
    fc.double(),
    fc.boolean(),
    fc.string({ maxLength: 60 }),
    fc.date(),
    long,
  );
  await fc.assert(
    fc.property(fc.array(value, { maxLength: 40, size: 'max' }), (values) => {
      const message = pack(values);
      expect([values.length, values.length + 1].map((max) => hasMoreValuesThan(message, max))).toEqual([
        true,
        false,
      ]);
    }),
  );
});

test('memory: a message with too many values is not decoded', async () => {
  await using server = await TestServer.start();
  const client = await server.connectRaw();
  client.socket.send(
    encodeRequest({ id: 1, type: 'query', path: 'echo', input: Array(100_000).fill({}), timeoutMs: 5000 }),
  );
  expect(await client.ended).toBe(1007);
});

test('memory: the client with the most unread responses is dropped (unsentBytesMax=8 MB)', async () => {
  await using server = await TestServer.start({ unsentBytesMax: 8_000_000 });
  const { call } = await server.connectOpen();
  const { socket } = await server.connectRaw();
  socket.pause();
  for (let id = 1; id <= 40; id++)
    socket.send(encodeRequest({ id, type: 'query', path: 'bytes', input: 1_000_000, timeoutMs: 5000 }));
  await vi.waitUntil(() => server.faults.counts.get('answers-unread') === 1, 10_000);
  expect(await call.bytes.query(2_000_000)).toHaveLength(2_000_000);
});
