// Nobody is served without a valid credential, unless every process on the way is explicitly open. The requests are
// generated from the declarations, so a new call or route is covered as soon as it exists.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { toMendlogError } from '@mendlog/core';
import { createGateway, type HandlerOptions, type MendlogNode, type NodeCalls } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { Connection } from '@mendlog/transport/connection';
import { ownerProof } from '@mendlog/transport/psk';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { API } from '../../../src/process/all-calls.ts';
import { rest } from '../../../src/process/extensions.ts';

const secret = 'a secret for the tests of defaults';
const PRIVATE = 'private-value';
const SETTINGS = [undefined, 'open', 'tokens'] as const;
/** The only call for anonymous callers. It tells them the overall status. */
const HEALTH = 'cluster.health';
/** A subtree has no list of routes. */
const SUBTREE_REQUESTS = [
  { method: 'GET', path: '/elasticsearch' },
  { method: 'POST', path: '/elasticsearch/_bulk' },
  { method: 'GET', path: '/select/buildinfo' },
  { method: 'GET', path: '/select/logsql/query' },
  { method: 'POST', path: '/select/logsql/tail' },
];
/** Input is validated after access, so an open cluster admits these calls without executing them. */
const INVALID = 'invalid';

/** By request, `refused` or `admitted`. */
type Outcomes = Record<string, string>;

const headersOf = (token?: string) => (token === undefined ? {} : { authorization: `Bearer ${token}` });
const outcomeOf = (isRefused: boolean) => (isRefused ? 'refused' : 'admitted');

const HTTP_REQUESTS = [
  ...API.rest.routes.map(({ method, path, call }) => ({
    call,
    method,
    path: `${path.replaceAll(/:\w+/g, '1')}${call === HEALTH ? '' : `?${INVALID}=1`}`,
  })),
  ...SUBTREE_REQUESTS.map((request) => ({ call: request.path, ...request })),
  ...[...API.procedures].map(([call, { type }]) => ({
    call,
    method: type === 'mutation' ? 'POST' : 'GET',
    path: `/trpc/${call}${type === 'mutation' ? '' : `?input="${INVALID}"`}`,
  })),
  { call: 'a scan', method: 'GET', path: '/api/scan/orders' },
];

async function overHttp(url: string, token?: string): Promise<Outcomes> {
  const outcomes: Outcomes = {};
  for (const { call, method, path } of HTTP_REQUESTS) {
    const response = await fetch(url + path, {
      method,
      headers: { ...headersOf(token), 'content-type': 'application/json' },
      ...(method !== 'GET' && { body: `"${INVALID}"` }),
    });
    const text = await response.text();
    if (!/no-store/.test(response.headers.get('cache-control') ?? ''))
      outcomes[`caching of ${method} ${path}`] = 'allowed';
    // An event stream reports its error as an event.
    const isRefused = response.status === 401 || /^event: serialized-error\n.*UNAUTHORIZED/m.test(text);
    if (path === '/api/health') outcomes[path] = outcomeOf(!text.includes('n1'));
    else if (call === 'a scan') outcomes[path] = outcomeOf(!text.includes(PRIVATE));
    else if (call !== HEALTH) outcomes[`${method} ${path}`] = outcomeOf(isRefused);
  }
  return outcomes;
}

/** Resolves to undefined if the handshake is refused. */
function openSocket(url: string, token?: string): Promise<WebSocket | undefined> {
  const socket = new WebSocket(url.replace('http', 'ws'), { headers: headersOf(token) });
  return once(socket, 'open').then(
    () => socket,
    (error) => (error.message.includes('401') ? undefined : Promise.reject(error)),
  );
}

async function overJsonSocket(url: string, token?: string): Promise<Outcomes> {
  const socket = await openSocket(`${url}/trpc`, token);
  if (socket === undefined) return { 'JSON socket': 'refused' };
  const outcomes: Outcomes = {};
  for (const [id, [path, { type }]] of [...API.procedures].entries()) {
    if (path === HEALTH) continue;
    socket.send(JSON.stringify({ id, method: type, params: { path, input: INVALID } }));
    const [answer] = await once(socket, 'message');
    outcomes[`JSON socket ${path}`] = outcomeOf(String(answer).includes('UNAUTHORIZED'));
  }
  socket.terminate();
  return outcomes;
}

/** A client's binary connection, on which any node or gateway also relays calls to n2. */
async function overBinarySocket(url: string, token?: string): Promise<Outcomes> {
  const connection = new Connection<NodeCalls>({ url, token });
  try {
    await expect
      .poll(() => connection.isOpen || connection.failure, { timeout: 30_000, interval: 2 })
      .toBeTruthy();
    if (!connection.isOpen)
      return { 'binary socket': connection.failure?.code === 'UNAUTHORIZED' ? 'refused' : 'failed' };
    const relayed = await connection.call.relay.partitions.query({ node: 'n2', limit: 10 });
    const outcomes: Outcomes = { relay: outcomeOf(!JSON.stringify(relayed).includes('orders')) };
    for (const [path, { type, scope }] of API.declarations) {
      const [subject = '', name = ''] = path.split('.');
      const call = Reflect.get(Reflect.get(connection.call, subject), name);
      const thrown = await (type === 'subscription'
        ? new Promise((onError) => call.subscribe(INVALID, { onError }))
        : call[type === 'query' ? 'query' : 'mutate'](INVALID).catch((error: unknown) => error));
      const isRefused = toMendlogError(thrown).code === 'UNAUTHORIZED';
      if (scope === 'peers') expect(isRefused, path).toBe(true);
      else outcomes[`binary socket ${path}`] = outcomeOf(isRefused);
    }
    return outcomes;
  } finally {
    connection.close();
  }
}

async function mount(node: MendlogNode, options?: HandlerOptions): Promise<string> {
  const handler = node.handler('/logs', options);
  const server = createServer(handler).on('upgrade', handler.upgrade);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/logs`;
}

let foreign: string;
beforeAll(async () => {
  await using other = await BareCluster.start(1, { secret: 'the secret of another cluster' });
  const owner = other.client('n1', { secret: 'the secret of another cluster' });
  ({ token: foreign } = await owner.createToken('all', { read: ['*'], administer: ['*'], operate: true }));
});

test('closed by default: every subtree has a request here', () => {
  for (const subtree of rest.subtrees)
    expect(SUBTREE_REQUESTS.some(({ path }) => subtree.path.test(path))).toBe(true);
});

test.each([
  ...SETTINGS.flatMap((n1) => SETTINGS.map((n2) => ({ n1, n2, hasSecret: true }))),
  { n1: undefined, n2: undefined, hasSecret: false },
])(
  'closed by default: n1=$n1, n2=$n2, secret=$hasSecret',
  { timeout: 300_000 },
  async ({ n1, n2, hasSecret }) => {
    const shared = { replicationFactor: 2, ...(hasSecret && { secret }) };
    await using cluster = await BareCluster.start(2, shared);
    const owner = cluster.client('n1', hasSecret ? { secret } : {});
    await owner.partition('orders').append(PRIVATE, { consistency: 'ALL' });
    const revoked = await owner.createToken('former', { read: ['*'], administer: ['*'], operate: true });
    await owner.revokeToken(revoked.id);
    await cluster.stopAll();
    await Promise.all([cluster.start('n1', { access: n1 }), cluster.start('n2', { access: n2 })]);
    await cluster.allSeen();

    const opens = (access: string | undefined) => access === 'open' || !hasSecret;
    const isClusterOpen = opens(n1) && opens(n2);
    const node = cluster.node('n1');
    if (opens(n1)) expect(() => node.handler('/logs')).toThrow('invalid handler options');
    const login = { authorize: () => undefined };
    if (!hasSecret) expect(() => node.handler('/logs', login)).toThrow('authorize needs a cluster secret');
    const entries = [
      { entry: 'node', url: node.url, isOpen: isClusterOpen },
      { entry: 'open mount', url: await mount(node, { open: true }), isOpen: isClusterOpen },
      ...(opens(n1) ? [] : [{ entry: 'mount', url: await mount(node), isOpen: false }]),
      ...(hasSecret ? [{ entry: 'mount with a login', url: await mount(node, login), isOpen: false }] : []),
    ];
    for (const access of hasSecret ? SETTINGS : [undefined]) {
      const gateway = await createGateway({
        listen: ['127.0.0.1:0'],
        nodes: cluster.urls,
        ...shared,
        access,
      });
      onTestFinished(() => gateway.close());
      entries.push({
        entry: `gateway ${access}`,
        url: gateway.urls[0] ?? '',
        isOpen: isClusterOpen && opens(access),
      });
    }

    for (const { entry, url, isOpen } of entries) {
      // An open cluster still checks tokens, but ignores the proof of another cluster's secret.
      const credentials = [
        ['none', undefined, isOpen],
        ['a foreign secret', ownerProof(Buffer.from('the secret of another cluster')), isOpen],
        ['a foreign token', foreign, false],
        ['a revoked token', revoked.token, false],
      ] as const;
      for (const [credential, token, isServed] of credentials)
        for (const ask of [overHttp, overJsonSocket, overBinarySocket]) {
          const outcomes = Object.entries(await ask(url, token));
          const wrong = outcomes.filter(([, outcome]) => outcome !== outcomeOf(!isServed));
          expect(wrong, `${entry} with ${credential}`).toEqual([]);
        }
    }
    expect(await owner.partition('orders').read(1)).toMatchObject({ value: PRIVATE });
  },
);
