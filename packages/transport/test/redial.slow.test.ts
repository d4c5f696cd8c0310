// When a connection replaces an open socket, and when it keeps it.
import dns from 'node:dns';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { soon } from '@mendlog/test-support/eventually';
import { afterAll, beforeAll, test, vi } from 'vitest';
import { TestServer } from './test-server.ts';

/** The delay of each name that leads to loopback. No other name exists. */
const lookupMs = new Map([['127.0.0.1', 0]]);
beforeAll(() => {
  vi.spyOn(dns, 'lookup').mockImplementation((name, ...rest: unknown[]) => {
    const found = Object(rest[0]).all ? [[{ address: '127.0.0.1', family: 4 }]] : ['127.0.0.1', 4];
    const result = lookupMs.has(name) ? [null, ...found] : [{ code: 'ENOTFOUND' }];
    setTimeout(Object(rest.at(-1)), lookupMs.get(name), ...result);
  });
});
afterAll(() => void vi.restoreAllMocks());

/** Two nodes behind a TCP load balancer, which leaves open connections alone. */
async function balanced() {
  const [a, b] = await Promise.all([TestServer.start({ nodeId: 'a' }), TestServer.start({ nodeId: 'b' })]);
  /** The sockets on the client's side. Pausing one holds its requests and pings. */
  const sockets: Socket[] = [];
  const state = { backend: a, onSocket(_: Socket) {} };
  const proxy = createServer((near) => {
    const far = connect(Number(new URL(state.backend.url).port), '127.0.0.1');
    near.on('error', () => far.destroy()).pipe(far);
    far.on('error', () => near.destroy()).pipe(near);
    sockets.push(near);
    state.onSocket(near);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return Object.assign(state, {
    a,
    b,
    sockets,
    url: `http://127.0.0.1:${Object(proxy.address()).port}`,
    async [Symbol.asyncDispose]() {
      proxy.close();
      for (const socket of sockets) socket.destroy();
      for (const server of [a, b]) await server[Symbol.asyncDispose]();
    },
  });
}

test.concurrent.for(['nothing', 'a call', 'a subscription'])(
  'redial: a half-open socket is replaced (%s pending)',
  async (pending, { expect }) => {
    await using net = await balanced();
    const connection = await net.a.connectOpen({ url: net.url, timeoutMs: 60_000 });
    const { wait, items, echo } = connection.call;
    net.sockets[0]?.pause();
    net.backend = net.b;
    const lost = { code: 'CONNECTION_LOST' };
    if (pending === 'a call') await expect(wait.query()).rejects.toMatchObject(lost);
    if (pending === 'a subscription')
      await expect(
        new Promise((onData, onError) => items.subscribe({ items: 1, bytes: 1 }, { onData, onError })),
      ).rejects.toMatchObject(lost);
    await soon('the other node', () => connection.node === 'b');
    expect(await echo.query(1)).toBe(1);
  },
);

test.concurrent('redial: a call outlasts a frozen node, although the spare socket opens too', async ({
  expect,
}) => {
  await using net = await balanced();
  const { call } = await net.a.connectOpen({ url: net.url, timeoutMs: 60_000 });
  net.onSocket = (socket) => socket.pause();
  net.sockets[0]?.pause();
  const waiting = call.wait.query();
  await soon('a second spare', () => net.sockets.length === 3);
  for (const socket of net.sockets) socket.resume();
  await soon('its end', () => net.sockets[2]?.destroyed === true);
  for (const answer of net.a.waiting) answer('done');
  expect(await waiting).toBe('done');
});

test.concurrent('redial: a socket that delivers responses is kept, although its pings are held up', async ({
  expect,
}) => {
  await using net = await balanced();
  const { call } = await net.a.connectOpen({ url: net.url, timeoutMs: 60_000 });
  const calls = Promise.all([1, 2, 3].map(() => call.wait.query()));
  await soon('the calls', () => net.a.waiting.size === 3);
  const answers = [...net.a.waiting];
  net.sockets[0]?.pause();
  net.onSocket = () => answers.pop()?.('done');
  expect(await calls).toEqual(['done', 'done', 'done']);
});

test.concurrent.for(['is the wrong one', 'has no quorum'])(
  'redial: a node that %s is used until the address leads to a better one',
  async (defect, { expect }) => {
    await using net = await balanced();
    const expected = defect === 'is the wrong one' ? 'b' : undefined;
    if (expected === undefined) net.a.announce({ aside: 'no quorum' });
    net.b.announce({ aside: 'distance' });
    const onClose = vi.fn();
    const connection = await net.a.connectOpen({ url: net.url, expectedNode: () => expected, onClose });
    await soon('a rejected spare', () => net.sockets[1]?.destroyed === true);
    expect(await connection.call.echo.query(1)).toBe(1);
    net.backend = net.b;
    await soon('the switch', () => connection.node === 'b' && net.a.connections === 0);
    expect(connection.aside).toBe('distance');
    expect(onClose).toHaveBeenCalledOnce();
  },
);

test.concurrent('redial: closing a connection closes its spare socket', async () => {
  await using net = await balanced();
  const connection = await net.a.connectOpen({ url: net.url, expectedNode: () => 'b' });
  net.backend = net.b;
  net.onSocket = () => connection.close();
  await soon('both to close', () => net.sockets.filter(({ destroyed }) => destroyed).length === 2);
});

test.concurrent('DNS: a lookup does not use up the timeout of the handshake', async ({ expect }) => {
  await using net = await balanced();
  lookupMs.set('slow.test', 1400);
  net.onSocket = (socket) => {
    socket.pause();
    setTimeout(() => socket.resume(), 800);
  };
  await net.a.connectOpen({ url: net.url.replace('127.0.0.1', 'slow.test') });
  expect(net.sockets).toHaveLength(1);
});

test.concurrent('DNS: errors name it, and neither slow nor failing lookups prevent a connection', async ({
  expect,
}) => {
  await using server = await TestServer.start();
  const url = server.url.replace('127.0.0.1', 'flaky.test');
  const connection = server.connect({ url });
  const failsWith = (text: string) => soon(text, () => connection.failure?.message.includes(text) === true);
  await failsWith('(the DNS lookup of flaky.test failed with ENOTFOUND)');
  lookupMs.set('flaky.test', 3000);
  expect(await connection.waitUntilOpen(10_000)).toBe(true);
  lookupMs.delete('flaky.test');
  await server.connectOpen({ url });
  await server.die();
  await failsWith('(ECONNREFUSED at its last known address; the DNS lookup of flaky.test');
});
