// What other HTTP clients, proxies and load balancers expect of a server.
import { once } from 'node:events';
import { Agent, createServer, type IncomingMessage, type RequestOptions, request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { createNode, type MendlogNode, type NodeOptions } from '@mendlog/node';
import { listenLocally } from '@mendlog/test-support/listen';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { ownerProof } from '@mendlog/transport/psk';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { TrustedProxies } from '../../../src/api/http/trusted-proxies.ts';

const secret = 'a secret for the tests of HTTP';
const OWNER = ownerProof(Buffer.from(secret));
const H2C = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAMAAABk' };

async function start(options: Omit<NodeOptions, 'id' | 'listen' | 'peers'> = {}): Promise<MendlogNode> {
  const folder = temporaryFolder();
  const node = await createNode({ dataDir: folder.path, ...options });
  onTestFinished(() => node.close().then(() => folder[Symbol.dispose]()));
  return node;
}

/** Mounts the node in another server, whose callers seem to be on another machine. */
async function mount(node: MendlogNode): Promise<string> {
  const handler = node.handler('/logs', { open: true });
  const server = createServer(handler).on('upgrade', handler.upgrade);
  server.on('connection', (socket) => Object.defineProperty(socket, 'remoteAddress', { value: '192.0.2.1' }));
  onTestFinished(() => server.close().closeAllConnections());
  return `${await listenLocally(server)}/logs`;
}

/** A body is sent only after the server has read the headers. */
async function send(url: string, options: RequestOptions, body?: string) {
  const headers = { ...options.headers, ...(body && { expect: '100-continue' }) };
  const pending = request(url, { ...options, headers, method: body ? 'POST' : 'GET' });
  if (body) await once(pending, 'continue');
  const response: IncomingMessage = (await once(pending.end(body), 'response'))[0];
  await response.toArray();
  return { status: response.statusCode, headers: response.headers, isReused: pending.reusedSocket };
}

test.each(['own port', 'mounted'])('HTTP: an offer of h2c is ignored (%s)', async (where) => {
  const node = await start();
  const url = where === 'mounted' ? await mount(node) : node.url;
  const options = { headers: H2C, agent: new Agent({ keepAlive: true }) };
  const body = JSON.stringify({ partitionId: 'a', message: 'x'.repeat(200_000) });
  expect((await send(`${url}/api/write`, options, body)).status).toBe(201);
  expect(await send(`${url}/api/partitions/a`, options)).toMatchObject({
    status: 200,
    isReused: where === 'own port',
  });
});

test('HTTP: an idle connection outlasts a load balancer and the timeouts of requests', async () => {
  const { url } = await start({ httpTimeouts: { headersMs: 200, requestMs: 200 } });
  const options = { agent: new Agent({ keepAlive: true }) };
  expect((await send(`${url}/livez`, options)).headers['keep-alive']).toBe('timeout=65');
  await delay(300);
  expect(await send(`${url}/livez`, options)).toMatchObject({ status: 200, isReused: true });
  const other = await start({ http: { keepAliveMs: 620_000 } });
  expect((await send(`${other.url}/livez`, options)).headers['keep-alive']).toBe('timeout=620');
});

test('HTTP: the Bearer scheme and connection parameters are case-insensitive', async () => {
  const { url } = await start({ access: 'tokens', secret });
  for (const scheme of ['bearer ', 'BEARER  '])
    expect((await send(`${url}/api/partitions`, { headers: { authorization: scheme + OWNER } })).status).toBe(
      200,
    );
  const socket = new WebSocket(`${url}/trpc?connectionParams=1`);
  await once(socket, 'open');
  socket.send(JSON.stringify({ method: 'connectionParams', data: { Authorization: `bearer ${OWNER}` } }));
  socket.send(JSON.stringify({ id: 1, method: 'query', params: { path: 'cluster.layout' } }));
  expect(JSON.parse(String((await once(socket, 'message'))[0]))).toHaveProperty('result');
  socket.terminate();
});

test('HTTP: health checks need no token or TLS, and have no rate limit', async () => {
  const url = await mount(await start({ access: 'tokens', secret, limits: { requestsPerSecond: 1 } }));
  for (const path of ['/livez', '/readyz', '/api/health'])
    for (let i = 0; i < 3; i++) expect((await fetch(url + path)).status, path).toBe(200);
  expect(await (await fetch(`${url}/api/health`)).json()).toEqual({ status: 'UP', nodes: [] });
  expect((await send(`${url}/api/health`, { headers: { authorization: `Bearer ${OWNER}` } })).status).toBe(
    403,
  );
  expect((await fetch(`${url}/api/partitions`)).status).toBe(403);
});

test.each([
  { trustedProxies: ['127.0.0.0/8'], isLimited: false },
  { trustedProxies: [], isLimited: true },
])(
  'HTTP: callers behind a proxy have their own rate limits ($trustedProxies)',
  async ({ trustedProxies, isLimited }) => {
    const { url } = await start({ http: { trustedProxies }, limits: { requestsPerSecond: 1 } });
    const answers = await Promise.all(
      [1, 2, 3, 4].map((i) =>
        send(`${url}/api/partitions`, { headers: { 'x-forwarded-for': `192.0.2.${i}` } }),
      ),
    );
    expect(answers.some(({ status }) => status === 429)).toBe(isLimited);
  },
);

test.each([
  ['10.0.0.1', '192.0.2.9, 192.0.2.1, 10.2.0.1', '192.0.2.1'],
  ['::ffff:10.0.0.1', '192.0.2.1:5000', '192.0.2.1'],
  ['::1', '[2001:DB8:0::01]:443', '2001:db8::1'],
  ['10.0.0.1', '192.0.2.9, unknown', '10.0.0.1'],
  ['192.0.2.1', '10.0.0.1', '192.0.2.1'],
])('trusted proxies: %s with X-Forwarded-For %s is %s', (remote, header, address) => {
  expect(new TrustedProxies(['10.0.0.0/8', '::1']).addressOf(remote, header)).toBe(address);
});

test.each(['proxy.example.com', '10.0.0.0/33', '10.0.0.0/'])(
  'trusted proxies: %s is rejected',
  async (text) => {
    await expect(start({ http: { trustedProxies: [text] } })).rejects.toThrow('such as 10.0.0.0/8');
  },
);
