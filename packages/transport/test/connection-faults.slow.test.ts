// Faulty connections are closed for a reason that is counted and logged, and do not affect others.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { LIMITS } from '@mendlog/core';
import { soon } from '@mendlog/test-support/eventually';
import { describe, expect, test } from 'vitest';
import { ConnectionFaults, FAULT_LINES_PER_MINUTE_MAX, type FaultReason } from '../src/connection-faults.ts';
import { encodeRequest } from '../src/messages.ts';
import { PROTOCOLS } from '../src/protocol.ts';
import { TestServer } from './test-server.ts';

const failsWith = (error: object) => ({ name: 'MendlogError', ...error });

/** A TCP connection that has completed the handshake and can then send arbitrary bytes. */
async function rawSocket(
  url: string,
  protocol = PROTOCOLS[0],
): Promise<{ socket: Socket; ended: Promise<unknown> }> {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  socket.on('error', () => {});
  const ended = new Promise((resolve) => socket.on('close', resolve));
  const lines = [
    'GET /trpc/binary HTTP/1.1',
    'host: node',
    'connection: upgrade',
    'upgrade: websocket',
    'sec-websocket-version: 13',
    `sec-websocket-key: ${Buffer.alloc(16).toString('base64')}`,
    `sec-websocket-protocol: ${protocol}`,
  ];
  socket.write(`${lines.join('\r\n')}\r\n\r\n`);
  await once(socket, 'readable');
  return { socket, ended };
}

/** The head of a masked frame (mask of zeros). */
function frameHead(firstByte: number, bytes: number): Buffer {
  const head = Buffer.alloc(14);
  head[0] = firstByte;
  head[1] = 0x80 | 127;
  head.writeBigUInt64BE(BigInt(bytes), 2);
  return head;
}

/** Runs while another connection has a call in flight and makes more. Those must be unaffected. */
async function besideAnother(server: TestServer, fault: () => Promise<unknown>): Promise<void> {
  const other = await server.connectOpen({ timeoutMs: 60_000 });
  const waiting = other.call.wait.query();
  await soon('the call', () => server.waiting.size === 1);
  let stopped = false;
  let calls = 0;
  const work = (async () => {
    while (!stopped) expect(await other.call.echo.query(calls)).toBe(calls++);
  })();
  await fault();
  const before = calls;
  await soon('more calls of the other', () => calls > before + 1);
  stopped = true;
  await work;
  for (const answer of server.waiting) answer('unaffected');
  expect(await waiting).toBe('unaffected');
  expect(other.isOpen).toBe(true);
  await soon('nobody else to be there', () => server.connections === 1);
}

/** Requests maximum-size responses without reading them, until the server closes the connection. */
async function leaveUnread(server: TestServer, count: number): Promise<void> {
  const { socket, ended } = await rawSocket(server.url);
  socket.pause();
  const input = LIMITS.messageBytesMax - 100;
  for (let id = 1; id <= count; id++) {
    const request = encodeRequest({ id, type: 'query', path: 'bytes', input, timeoutMs: 60_000 });
    socket.write(frameHead(0x82, request.length));
    socket.write(request);
  }
  await soon('the end', () => server.logged.length > 0);
  socket.destroy();
  await ended;
}

function expectFaults(server: TestServer, ...reasons: FaultReason[]): void {
  expect(server.logged).toEqual(reasons.map((reason) => ({ reason, address: '127.0.0.1' })));
  const counted = [...server.faults.counts].filter(([, count]) => count > 0);
  const expected = new Map<FaultReason, number>();
  for (const reason of reasons) expected.set(reason, (expected.get(reason) ?? 0) + 1);
  expect(new Map(counted)).toEqual(expected);
}

describe('faults: reasons for closing a connection', () => {
  test.each<[reason: FaultReason, what: string, bytes: readonly Buffer[]]>([
    ['garbage', 'no frames', [Buffer.alloc(1000, 0xff)]],
    ['garbage', 'a frame that is not masked', [Buffer.of(0x82, 1, 0)]],
    ['garbage', 'no message', [frameHead(0x82, 1), Buffer.of(0xc1)]],
    ['text', 'text', [frameHead(0x81, 5), Buffer.from('hello')]],
    ['oversized', 'one message', [frameHead(0x82, LIMITS.messageBytesMax + 1)]],
    [
      'oversized',
      'a message in parts',
      [
        frameHead(0x02, LIMITS.messageBytesMax),
        Buffer.alloc(LIMITS.messageBytesMax),
        frameHead(0x80, 1),
        Buffer.of(0),
      ],
    ],
  ])('faults: a connection is closed as %s (%s), without affecting another', async (reason, _, parts) => {
    await using server = await TestServer.start();
    await besideAnother(server, async () => {
      const { socket, ended } = await rawSocket(server.url);
      socket.resume();
      for (const part of parts) socket.write(part);
      await ended;
    });
    expectFaults(server, reason);
  });

  test.each([
    ['a message that is cut short', [frameHead(0x82, 100_000), Buffer.alloc(1000)]],
    ['a frame that is cut short', [Buffer.of(0x82)]],
    ['nothing', []],
  ])(
    'faults: a connection is closed as silent after sending %s, without affecting another',
    async (_, parts) => {
      await using server = await TestServer.start({ pingMs: 50 });
      await besideAnother(server, async () => {
        const { socket, ended } = await rawSocket(server.url);
        for (const part of parts) socket.write(part);
        socket.resume();
        await ended;
      });
      expectFaults(server, 'silent');
    },
  );

  test('faults: a connection that trickles a message byte by byte is closed as silent, without affecting another', async () => {
    await using server = await TestServer.start({ pingMs: 50 });
    await besideAnother(server, async () => {
      const { socket, ended } = await rawSocket(server.url);
      socket.resume();
      socket.write(frameHead(0x82, 100_000));
      const drip = setInterval(() => socket.write(Buffer.of(0)), 5);
      await ended;
      clearInterval(drip);
    });
    expectFaults(server, 'silent');
  });

  test('faults: a connection with too many unread responses is closed, without affecting another', async () => {
    await using server = await TestServer.start();
    await besideAnother(server, async () => {
      await leaveUnread(server, LIMITS.connectionBytesMax / LIMITS.messageBytesMax + 4);
    });
    expectFaults(server, 'answers-unread');
  });

  test('faults: a connection that leaves responses unread for too long is closed, without affecting another', async () => {
    await using server = await TestServer.start({ pingMs: 250 });
    await besideAnother(server, async () => {
      await leaveUnread(server, 4);
    });
    expectFaults(server, 'answers-unread');
  });

  test('faults: a connection that ignores the close frame is terminated', async () => {
    await using server = await TestServer.start();
    const { socket, ended } = await rawSocket(server.url);
    socket.resume();
    socket.write(Buffer.concat([frameHead(0x82, 1), Buffer.of(0xc1)]));
    // Ignores the close frame and keeps sending.
    const talk = setInterval(() => socket.write(Buffer.of(0)), 5);
    await ended;
    clearInterval(talk);
    await soon('nobody to be there', () => server.connections === 0);
    expectFaults(server, 'garbage');
  });

  test('faults: a connection with an older protocol version is refused, without affecting another', async () => {
    await using server = await TestServer.start();
    await besideAnother(server, async () => {
      const { socket, ended } = await rawSocket(server.url, 'mendlog.1');
      expect(String(socket.read())).toContain('the caller runs a release before');
      await ended;
    });
    expectFaults(server, 'wrong-protocol');
  });

  test('faults: a caller learns why its connection is refused, and no connection leaks', async () => {
    const why = 'this node has another cluster secret';
    await using server = await TestServer.start({
      admit: ({ headers }) =>
        headers.authorization === 'Bearer wrong'
          ? { reason: 'wrong-secret', status: '401 Unauthorized', why }
          : undefined,
    });
    await besideAnother(server, async () => {
      const connection = server.connect({ token: 'wrong' });
      await soon('the refusal', () => connection.refusal !== undefined);
      expect(connection.isOpen).toBe(false);
      await expect(connection.call.echo.query(1)).rejects.toMatchObject(
        failsWith({ code: 'UNAUTHORIZED', message: `${server.url} refused the connection: 401 ${why}` }),
      );
      connection.close();
    });
    expect(server.faults.counts.get('wrong-secret')).toBeGreaterThan(0);
  });

  test('faults: the error for a 404 handshake response suggests checking the proxy', async () => {
    await using server = await TestServer.start({
      admit: () => ({ reason: 'wrong-protocol', status: '404 Not Found', why: 'no such path' }),
    });
    const connection = server.connect();
    await soon('the refusal', () => connection.refusal !== undefined);
    expect(connection.refusal?.message).toMatch(/404 Not Found; .* proxy forwards the Upgrade/);
    connection.close();
  });

  test('faults: new connections are refused at the connection limit, until one closes', async () => {
    await using server = await TestServer.start({ connectionsMax: 2 });
    const first = await server.connectOpen();
    const second = await server.connectOpen();
    const third = server.connect();
    await soon('the refusal', () => third.refusal !== undefined);
    await expect(third.call.echo.query(1)).rejects.toMatchObject(
      failsWith({ code: 'UNREACHABLE', message: expect.stringContaining('2 connections already') }),
    );
    expect(await second.call.echo.query(2)).toBe(2);
    first.close();
    expect(await third.waitUntilOpen(10_000)).toBe(true);
    expect(third.refusal).toBeUndefined();
    expect(await third.call.echo.query(3)).toBe(3);
    expect(server.faults.counts.get('too-many-connections')).toBeGreaterThan(0);
  });

  test('faults: clients and peers have separate connection limits', async () => {
    await using server = await TestServer.start({
      connectionsMax: 1,
      peerConnectionsMax: 1,
      isPeer: ({ headers }) => headers.authorization === 'Bearer of a peer',
    });
    const token = 'of a peer';
    const client = await server.connectOpen();
    const peer = await server.connectOpen({ token });
    const late = [server.connect(), server.connect({ token })];
    await soon('the refusals', () => late.every(({ refusal }) => refusal !== undefined));
    peer.close();
    expect(await late[1]?.waitUntilOpen(10_000)).toBe(true);
    expect(late[0]?.isOpen).toBe(false);
    expect(await client.call.echo.query(1)).toBe(1);
  });

  test('faults: an idle connection stays open', async () => {
    await using server = await TestServer.start({ pingMs: 50 });
    const connection = await server.connectOpen();
    const { socket } = await rawSocket(server.url);
    // A raw one does not answer pings: once it is gone, the other has answered several.
    socket.resume();
    await soon('the raw one to be gone', () => server.connections === 1);
    expect(connection.isOpen).toBe(true);
    expect(await connection.call.echo.query(1)).toBe(1);
    expectFaults(server, 'silent');
  });
});

describe('faults: logging', () => {
  test('faults: log lines are rate-limited per minute, but every fault is counted', () => {
    const lines: Readonly<Record<string, unknown>>[] = [];
    let nowMs = 0;
    const faults = new ConnectionFaults({ warn: (_, facts) => lines.push(facts), nowMs: () => nowMs });
    for (let i = 0; i < 1000; i++) faults.record('garbage', '10.0.0.9');
    expect(lines).toHaveLength(FAULT_LINES_PER_MINUTE_MAX);
    nowMs = 60_000;
    faults.record('text', undefined);
    expect(lines.at(-1)).toEqual({
      reason: 'text',
      address: 'unknown',
      unlogged: 1000 - FAULT_LINES_PER_MINUTE_MAX,
    });
    faults.record('text', '10.0.0.9');
    expect(lines.at(-1)).toEqual({ reason: 'text', address: '10.0.0.9' });
    expect(faults.counts.get('garbage')).toBe(1000);
    expect(faults.counts.get('text')).toBe(2);
  });
});
