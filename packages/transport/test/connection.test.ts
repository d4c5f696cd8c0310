// A connection to a real server: calls, errors, deadlines, bounds, and what happens when either side goes away.
import { once } from 'node:events';
import { request } from 'node:http';
import { LIMITS, MendlogError } from '@mendlog/core';
import { soon } from '@mendlog/test-support/eventually';
import { Packr } from 'msgpackr';
import { describe, expect, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { Connection } from '../src/connection.ts';
import { decodeResponse, encodeRequest } from '../src/messages.ts';
import { PROTOCOLS } from '../src/protocol.ts';
import { type TestCalls, TestServer } from './test-server.ts';

const failsWith = (error: object) => ({ name: 'MendlogError', ...error });

describe('connection: calls', () => {
  test('connection: values round-trip unchanged', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen();
    const values = [undefined, null, 0, -1.5, 2 ** 40, '', 'ä€😀', true, [1, [2]], { a: { b: null } }];
    for (const value of values) expect(await call.echo.query(value)).toEqual(value);
    expect(await call.echo.query(Uint8Array.of(0, 255))).toEqual(Buffer.of(0, 255));
    expect(await call.length.mutate(new Uint8Array(1_000_000))).toEqual({ length: 1_000_000 });
    expect(await call.bytes.query(1_000_000)).toHaveLength(1_000_000);
  });

  test('connection: concurrent calls each get their own response', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen();
    const sent = Array.from({ length: 1000 }, (_, i) => i);
    expect(await Promise.all(sent.map((i) => call.echo.query(i)))).toEqual(sent);
  });

  test('connection: responses may arrive in any order', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen();
    const first = call.wait.query();
    await soon('the first call', () => server.waiting.size === 1);
    const second = call.wait.query();
    await soon('the second call', () => server.waiting.size === 2);
    const [answerFirst, answerSecond] = [...server.waiting];
    answerSecond?.('second');
    expect(await second).toBe('second');
    answerFirst?.('first');
    expect(await first).toBe('first');
  });

  test('connection: an error arrives with code, message and details, and an unknown one only as INTERNAL', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen();
    const refused = await call.refuse.query().catch((error: unknown) => error);
    expect(refused).toBeInstanceOf(MendlogError);
    expect(refused).toMatchObject({
      code: 'AMBIGUOUS_ID',
      message: 'two records',
      details: { versions: ['1-a', '1-b'], needed: 2 },
    });
    await expect(call.fail.query()).rejects.toMatchObject(
      failsWith({ code: 'INTERNAL', message: 'an internal error' }),
    );
  });

  test('connection: the token is sent as a bearer token', async () => {
    await using server = await TestServer.start();
    expect(await (await server.connectOpen({ token: 'abc' })).call.authorization.query()).toBe('Bearer abc');
    expect(await (await server.connectOpen()).call.authorization.query()).toBeUndefined();
  });
});

describe('connection: disconnects', () => {
  test('connection: a call fails immediately with UNREACHABLE if the connection is not open', async () => {
    await using server = await TestServer.start();
    const connection = server.connect();
    expect(connection.isOpen).toBe(false);
    await expect(connection.call.echo.query(1)).rejects.toMatchObject(failsWith({ code: 'UNREACHABLE' }));
    expect(await connection.waitUntilOpen(5000)).toBe(true);
    expect(await connection.call.echo.query(1)).toBe(1);
  });

  test('connection: calls in flight to a dying server are CONNECTION_LOST; after its restart, calls work', async () => {
    await using server = await TestServer.start();
    const events: string[] = [];
    const connection = await server.connectOpen({
      onOpen: () => events.push('open'),
      onClose: () => events.push('close'),
    });
    const calls = [connection.call.wait.query(), connection.call.wait.query()];
    const ended = Promise.allSettled(calls);
    await soon('both calls', () => server.waiting.size === 2);
    await server.die();
    for (const end of await ended) {
      expect(end).toMatchObject({ status: 'rejected', reason: failsWith({ code: 'CONNECTION_LOST' }) });
    }
    expect(connection.isOpen).toBe(false);
    await expect(connection.call.echo.query(1)).rejects.toMatchObject(failsWith({ code: 'UNREACHABLE' }));
    await server.listen();
    expect(await connection.waitUntilOpen(10_000)).toBe(true);
    expect(await connection.call.echo.query(2)).toBe(2);
    expect(events).toEqual(['open', 'close', 'open']);
  });

  test('connection: a call that times out is CONNECTION_LOST, and its late response is ignored', async () => {
    await using server = await TestServer.start();
    const connection = await server.connectOpen({ timeoutMs: 20 });
    await expect(connection.call.wait.query()).rejects.toMatchObject(failsWith({ code: 'CONNECTION_LOST' }));
    await expect(connection.call.wait.query(undefined, { timeoutMs: 30 })).rejects.toMatchObject(
      failsWith({ code: 'CONNECTION_LOST', message: expect.stringContaining('30 ms') }),
    );
    await soon('both calls', () => server.waiting.size === 2);
    for (const answer of server.waiting) answer('late');
    expect(await connection.call.echo.query('next', { timeoutMs: 5000 })).toBe('next');
    expect(connection.isOpen).toBe(true);
  });

  test('connection: after close, pending calls end as CLOSED and no new ones start', async () => {
    await using server = await TestServer.start();
    const connection = await server.connectOpen();
    const ended = Promise.allSettled([connection.call.wait.query()]);
    await soon('the call', () => server.waiting.size === 1);
    connection.close();
    expect((await ended)[0]).toMatchObject({ reason: failsWith({ code: 'CLOSED' }) });
    await expect(connection.call.echo.query(1)).rejects.toMatchObject(failsWith({ code: 'CLOSED' }));
    expect(connection.isOpen).toBe(false);
    expect(await connection.waitUntilOpen(5000)).toBe(false);
    await soon('the server to notice', () => server.connections === 0);
  });

  test('connection: reset drops the socket and reconnects', async () => {
    await using server = await TestServer.start();
    let opened = 0;
    const connection = await server.connectOpen({ onOpen: () => opened++ });
    connection.reset();
    await soon('a second connection', () => opened === 2);
    expect(await connection.call.echo.query(1)).toBe(1);
  });

  test('connection: waiting for the connection to open times out', async () => {
    await using server = await TestServer.start();
    await server.die();
    const connection = server.connect();
    expect(await connection.waitUntilOpen(10)).toBe(false);
    const waiting = connection.waitUntilOpen(60_000);
    connection.close();
    expect(await waiting).toBe(false);
  });
});

describe('connection: bounds', () => {
  test('connection: a message that is too long is TOO_LARGE before it is sent', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen();
    const tooLong = call.length.mutate(new Uint8Array(LIMITS.messageBytesMax));
    await expect(tooLong).rejects.toMatchObject(failsWith({ code: 'TOO_LARGE' }));
    expect(await call.length.mutate(new Uint8Array(LIMITS.messageBytesMax - 100))).toEqual({
      length: LIMITS.messageBytesMax - 100,
    });
  });

  test('connection: an oversized response is TOO_LARGE, and the connection stays open', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen();
    await expect(call.bytes.query(LIMITS.messageBytesMax)).rejects.toMatchObject(
      failsWith({ code: 'TOO_LARGE' }),
    );
    expect(await call.echo.query(1)).toBe(1);
  });

  test('connection: too many calls in flight are OVERLOADED, and responses free capacity', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen({ timeoutMs: 60_000 });
    const calls = Array.from({ length: LIMITS.connectionRequestsMax }, () => call.wait.query());
    await expect(call.echo.query(1)).rejects.toMatchObject(failsWith({ code: 'OVERLOADED' }));
    await soon('all calls', () => server.waiting.size === calls.length);
    for (const answer of server.waiting) answer('done');
    expect(new Set(await Promise.all(calls))).toEqual(new Set(['done']));
    expect(await call.echo.query(1)).toBe(1);
  });

  test('connection: too many bytes in flight are OVERLOADED', async () => {
    await using server = await TestServer.start();
    const { call } = await server.connectOpen({ timeoutMs: 60_000 });
    const bytes = new Uint8Array(LIMITS.messageBytesMax - 100);
    const sent = Array.from({ length: LIMITS.connectionBytesMax / LIMITS.messageBytesMax + 1 }, () =>
      call.length.mutate(bytes),
    );
    const ends = await Promise.allSettled(sent);
    expect(ends.filter(({ status }) => status === 'fulfilled')).toHaveLength(sent.length - 1);
    expect(ends.at(-1)).toMatchObject({ reason: failsWith({ code: 'OVERLOADED' }) });
  });
});

describe('adapter: misbehaving clients', () => {
  test.each([
    ['text', 'hello'],
    ['garbage', Buffer.from('c1ffffff', 'hex')],
    ['an empty message', Buffer.alloc(0)],
    ['a message that is not a request', new Packr().pack({ hello: 1 })],
    ['deeply nested arrays', Buffer.alloc(1_000_000, 0x91)],
    ['a message over the limit', Buffer.alloc(LIMITS.messageBytesMax + 1)],
  ])('adapter: %s closes its connection and no other', async (_, message) => {
    await using server = await TestServer.start();
    const other = await server.connectOpen();
    const waiting = other.call.wait.query();
    await soon('the call', () => server.waiting.size === 1);
    const stranger = await server.connectRaw();
    stranger.socket.send(message);
    expect([1007, 1009]).toContain(await stranger.ended);
    await soon('the stranger to be gone', () => server.connections === 1);
    for (const answer of server.waiting) answer('unaffected');
    expect(await waiting).toBe('unaffected');
    expect(other.isOpen).toBe(true);
  });

  test.each(['', 'mendlog.1', 'graphql-ws', 'mendlog.20'])(
    'adapter: without its subprotocol the handshake is refused ("%s")',
    async (subprotocol) => {
      await using server = await TestServer.start();
      const headers = {
        connection: 'Upgrade',
        upgrade: 'websocket',
        'sec-websocket-version': '13',
        'sec-websocket-key': Buffer.alloc(16).toString('base64'),
        ...(subprotocol === '' ? {} : { 'sec-websocket-protocol': subprotocol }),
      };
      const handshake = request(`${server.url}/trpc/binary`, { headers });
      handshake.end();
      const [response] = await once(handshake, 'response');
      expect(response.statusCode).toBe(400);
      response.resume();
      expect(server.connections).toBe(0);
    },
  );

  test('adapter: more calls in flight than allowed are refused one by one as OVERLOADED', async () => {
    await using server = await TestServer.start();
    const stranger = await server.connectRaw();
    const send = (id: number) =>
      stranger.socket.send(
        encodeRequest({ id, type: 'query', path: 'wait', input: undefined, timeoutMs: 60_000 }),
      );
    for (let id = 1; id <= LIMITS.connectionRequestsMax + 2; id++) send(id);
    await soon('two refusals', () => stranger.received.length === 2);
    expect(server.waiting.size).toBe(LIMITS.connectionRequestsMax);
    expect(stranger.received.map(decodeResponse)).toMatchObject(
      [1, 2].map((i) => ({
        id: LIMITS.connectionRequestsMax + i,
        type: 'refusal',
        error: { code: 'OVERLOADED' },
      })),
    );
  });

  test('adapter: an unknown procedure is rejected without closing the connection', async () => {
    await using server = await TestServer.start();
    const stranger = await server.connectRaw();
    const paths = ['nothing', 'echo.more', ''];
    for (const [id, path] of paths.entries()) {
      stranger.socket.send(encodeRequest({ id, type: 'query', path, input: 1, timeoutMs: 1000 }));
    }
    stranger.socket.send(
      encodeRequest({ id: 77, type: 'mutation', path: 'echo', input: 1, timeoutMs: 1000 }),
    );
    await soon('all answers', () => stranger.received.length === paths.length + 1);
    for (const bytes of stranger.received) expect(decodeResponse(bytes).type).toBe('refusal');
    stranger.socket.send(
      encodeRequest({ id: 78, type: 'query', path: 'echo', input: 'fine', timeoutMs: 1000 }),
    );
    await soon('one more answer', () => stranger.received.length === paths.length + 2);
    expect(decodeResponse(stranger.received.at(-1) ?? new Uint8Array(0))).toMatchObject({
      type: 'answer',
      data: 'fine',
    });
  });

  test('connection: a malformed response closes the connection, and pending calls fail with CONNECTION_LOST', async () => {
    const server = new WebSocketServer({
      port: 0,
      host: '127.0.0.1',
      handleProtocols: () => PROTOCOLS[0] ?? false,
    });
    await once(server, 'listening');
    server.on('headers', (headers) => headers.push('mendlog-grant: calls=1, bytes=1000'));
    server.on('connection', (socket) => socket.on('message', () => socket.send(Buffer.from('c1', 'hex'))));
    const address = server.address();
    if (address === null || typeof address === 'string') throw new Error('the server has no port');
    const connection = new Connection<TestCalls>({ url: `http://127.0.0.1:${address.port}` });
    try {
      expect(await connection.waitUntilOpen(5000)).toBe(true);
      await expect(connection.call.echo.query(1)).rejects.toMatchObject(
        failsWith({ code: 'CONNECTION_LOST' }),
      );
    } finally {
      connection.close();
      server.close();
    }
  });
});
