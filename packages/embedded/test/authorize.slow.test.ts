// A node that is mounted behind an application's login.
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { Duplex } from 'node:stream';
import { createClient } from '@mendlog/client';
import type { GrantedAccess, HandlerOptions } from '@mendlog/node';
import { freePort } from '@mendlog/node/free-ports';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createClient as createBrowserClient } from '../../browser/src/index.ts';
import { createNode, type MendlogNode } from '../src/index.ts';

const secret = 'the secret of this node';
const READER: GrantedAccess = { name: 'ann', read: ['audit'] };
const WEBSOCKET = {
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': btoa('sixteen bytes...'),
};

async function mount(node: MendlogNode, options: HandlerOptions): Promise<string> {
  const handler = node.handler('/logs', options);
  const port = await freePort(1);
  const server = createServer(handler).on('upgrade', handler.upgrade);
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${port}/logs`;
}

function upgrade(
  url: string,
  headers: object = WEBSOCKET,
): Promise<{ status?: number | undefined; socket: Duplex }> {
  return new Promise((resolve, reject) => {
    request(url, { agent: false, headers: { connection: 'upgrade', ...headers } })
      .on('upgrade', (_, socket) => resolve({ status: 101, socket: socket.resume() }))
      .on('response', (response) =>
        resolve({ status: response.resume().statusCode, socket: response.socket }),
      )
      .on('error', reject)
      .end();
  });
}

function warnings(): unknown[][] {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  return spy.mock.calls;
}

const statusOf = async (url: string, init?: RequestInit) => (await fetch(url, init)).status;
const post = (body: object) => ({ method: 'POST', body: JSON.stringify(body) });

describe.each([
  { worker: false, access: 'open' },
  { worker: false, access: 'tokens' },
  { worker: true, access: 'open' },
] as const)('authorize (worker=$worker, access=$access)', (setup) => {
  const folder = temporaryFolder();
  let node: MendlogNode;
  beforeAll(async () => {
    node = await createNode({ dataDir: folder.path, secret, ...setup });
    await node.client().partition('audit').append('one');
  });
  afterAll(async () => {
    await node.close();
    folder[Symbol.dispose]();
  });

  test.each<[string, () => unknown, number]>([
    ['returns nothing', () => undefined, 0],
    ['grants nothing', () => ({ name: 'ann', read: [], observe: false }), 0],
    ['throws', () => JSON.parse('private'), 1],
    ['rejects', () => Promise.reject(new Error('private')), 1],
    ['returns true', () => true, 1],
    ['misspells prefix', () => ({ read: ['*'], prefx: 'a.' }), 1],
    ['returns an undefined prefix', () => ({ read: ['*'], prefix: undefined }), 1],
    ['returns an empty prefix', () => ({ read: ['*'], prefix: '' }), 1],
    ['returns a prefix without a separator', () => ({ read: ['*'], prefix: 'au' }), 1],
    ['lets a tenant observe', () => ({ observe: true, prefix: 'a.' }), 1],
  ])('authorize: every kind of request is refused if the hook %s', async (_, hook, warned) => {
    const seen = warnings();
    const url = await mount(node, { authorize: vi.fn().mockImplementation(hook) });
    for (const path of ['/', '/console/app.js', '/metrics', '/trpc/cluster.layout'])
      expect(await statusOf(url + path, { headers: { accept: 'text/html' } })).toBe(401);
    const dropped = await fetch(`${url}/api/partitions/audit`, { method: 'DELETE' });
    expect([dropped.status, await dropped.text()]).toEqual([401, expect.not.stringContaining('private')]);
    for (const path of ['/trpc', '/trpc/binary']) expect((await upgrade(url + path)).status).toBe(401);
    expect((await upgrade(`${url}/api/scan/audit`, { upgrade: 'h2c' })).status).toBe(401);
    expect(seen).toHaveLength(warned);
  });

  test('authorize: each protocol gets its own form of the refusal', async () => {
    const url = await mount(node, { authorize: () => undefined });
    for (const [path, body] of Object.entries({
      '/api/write': { code: 'UNAUTHORIZED' },
      '/trpc/records.append': { error: { code: -32001, data: { mendlog: { code: 'UNAUTHORIZED' } } } },
      '/v1/logs': { message: expect.stringMatching(/^UNAUTHORIZED/) },
      '/elasticsearch/_bulk': { error: { type: expect.any(String) } },
    })) {
      const response = await fetch(url + path, {
        ...post({}),
        headers: { 'content-type': 'application/json' },
      });
      expect([response.status, await response.json()]).toMatchObject([401, body]);
    }
    const audit = createBrowserClient({ url }).partition('audit');
    await expect(audit.append(1)).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
    await expect(audit.tail().next()).rejects.toMatchObject({ code: 'UNAUTHORIZED' });
  });

  test("authorize: a browser's tail retries while the hook throws", async () => {
    warnings();
    let calls = 0;
    const url = await mount(node, {
      authorize: () => (++calls > 3 ? READER : Promise.reject(new Error('down'))),
    });
    const browser = createBrowserClient({ url });
    onTestFinished(() => browser.close());
    const tail = browser.partition('audit').tail({ from: 'start', everyMs: 1 });
    expect((await tail.next()).value).toMatchObject({ value: 'one' });
  });

  test('authorize: a caller has exactly the granted permissions, and cannot turn them into a token', async () => {
    const url = await mount(node, { authorize: async () => READER });
    expect(await statusOf(`${url}/`, { headers: { accept: 'text/html' } })).toBe(200);
    expect(await statusOf(`${url}/api/scan/audit`)).toBe(200);
    expect(await statusOf(`${url}/api/scan/audit`, { headers: { origin: 'http://other.example' } })).toBe(
      403,
    );
    expect(await statusOf(`${url}/api/partitions/audit`, { method: 'DELETE' })).toBe(403);
    expect(await statusOf(`${url}/api/tokens`, post({ name: 'mine', read: ['audit'] }))).toBe(403);
    expect((await upgrade(`${url}/api/scan/other`, { upgrade: 'h2c' })).status).toBe(403);
    // The console hides what these do not allow.
    expect(await (await fetch(`${url}/api/tokens`)).json()).toEqual({
      tokens: [],
      granted: { read: ['audit'] },
    });
    await using client = createClient({ nodes: [url] });
    await client.ready();
    // A client also discovers the node's own port, and uses that if it is open.
    if (setup.access === 'open') return;
    expect(await client.partition('audit').read(1)).toMatchObject({ value: 'one' });
    await expect(client.partition('audit').append('two')).rejects.toMatchObject({ code: 'FORBIDDEN' });
  });

  test('authorize: a JSON WebSocket has the granted permissions', async () => {
    const { socket } = await upgrade(`${await mount(node, { authorize: () => READER })}/trpc`);
    const call = JSON.stringify({
      id: 1,
      method: 'mutation',
      params: { path: 'partitions.drop', input: { partitionId: 'audit' } },
    });
    // A text frame with a mask of zeros.
    socket.write(Buffer.concat([Buffer.of(0x81, 0x80 + call.length, 0, 0, 0, 0), Buffer.from(call)]));
    expect(String(await once(socket, 'data'))).toContain('the user ann has no permission to administer');
    socket.destroy();
  });

  test('authorize: a body outlasts a slow hook, and is stored under the prefix', async () => {
    const granted = { append: ['*'], prefix: 'shop.' };
    const url = await mount(node, { authorize: () => node.health().then(() => granted) });
    expect(await statusOf(`${url}/api/write`, post({ partitionId: 'orders', message: '7' }))).toBe(201);
    expect(await node.client().partition('shop.orders').read(1)).toMatchObject({ value: 7 });
  });

  test('authorize: WebSockets and event streams last as long as the login', async () => {
    let [isSignedIn, checks] = [true, 0];
    const url = await mount(node, {
      recheckMs: 100,
      authorize({ url }) {
        checks++;
        return isSignedIn && url?.startsWith('/logs/') && READER;
      },
    });
    const { status, socket } = await upgrade(`${url}/trpc`);
    const events = await fetch(`${url}/trpc/records.tail?input={"partitionId":"audit"}`);
    await expect.poll(() => checks, { timeout: 30_000 }).toBeGreaterThan(5);
    expect([status, events.status, socket.destroyed]).toEqual([101, 200, false]);
    isSignedIn = false;
    await Promise.all([once(socket, 'close'), expect(events.text()).rejects.toThrow()]);
  });

  test('authorize: a hook that hangs times out, and is not asked about a preflight', async () => {
    warnings();
    const url = await mount(node, { authorize: () => new Promise(() => {}), recheckMs: 100 });
    expect(await statusOf(`${url}/api/scan/audit`)).toBe(503);
    const headers = { 'access-control-request-method': 'GET' };
    expect(await statusOf(`${url}/api/scan/audit`, { method: 'OPTIONS', headers })).toBe(204);
  });

  test('handler: an open mount has to be confirmed, and a mistaken option is an error', () => {
    node.handler('/a', { open: true });
    if (setup.access === 'open') expect(() => node.handler('/b')).toThrow('every visitor could read');
    else node.handler('/b');
    const authorize = () => READER;
    for (const options of [
      authorize,
      { authorise: authorize },
      { authorize: undefined },
      { authorize, open: true },
      { authorize, recheckMs: 0 },
    ])
      expect(() => Reflect.apply(node.handler, node, ['/d', options])).toThrow('invalid handler options');
  });
});

test.each([false, true])(
  'authorize: a node without a secret closes its own port (worker=%s)',
  async (worker) => {
    using folder = temporaryFolder();
    await using node = await createNode({ dataDir: folder.path, worker });
    await node.client().partition('audit').append('one');
    const earlier = await upgrade(`${node.url}/trpc`);
    expect(earlier.status).toBe(101);
    const ended = once(earlier.socket, 'close');
    const url = await mount(node, { authorize: () => READER });
    await ended;

    const refusal = await fetch(`${node.url}/api/scan/audit`);
    expect([refusal.status, await refusal.text()]).toEqual([
      401,
      expect.stringContaining('give the node a secret'),
    ]);
    for (const path of ['/trpc', '/trpc/binary']) expect((await upgrade(node.url + path)).status).toBe(401);
    // A refused client tries again until its timeout.
    await using direct = createClient({ nodes: [node.url], timeoutMs: 1000 });
    await expect(direct.partition('audit').read(1)).rejects.toThrow('its own port is closed');
    expect(await statusOf(`${node.url}/readyz`)).toBe(200);

    await using mounted = createClient({ nodes: [url] });
    await node.client().partition('audit').append('two');
    expect(await mounted.partition('audit').read(2)).toMatchObject({ value: 'two' });
    const tail = mounted.partition('audit').tail({ from: 'start' });
    expect((await tail.next()).value).toMatchObject({ value: 'one' });
    await tail.return();
  },
);

test('authorize: a cluster without a secret is refused, and keeps working', async () => {
  await using cluster = await BareCluster.start(2);
  expect(() => cluster.node('n1').handler('/logs', { authorize: () => READER })).toThrow(
    'needs a cluster secret',
  );
  expect(await cluster.client('n1').partition('audit').append(1)).toMatchObject({ acks: 2 });
});
