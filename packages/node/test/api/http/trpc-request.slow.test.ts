// Ordinary tRPC requests are served without tRPC's HTTP adapter. These tests send the same bytes both ways to one node,
// and compare the responses. They are also the check for an upgrade of tRPC.
import { once } from 'node:events';
import { createServer, request as httpRequest, type IncomingMessage, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { LIMITS } from '@mendlog/core';
import type { NodeOptions } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { replay, SEED, scaled } from '@mendlog/test-support/seed';
import { CLOSED, ownerOf } from '@mendlog/test-support/token-requests';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

interface Request {
  method: string;
  target: string;
  headers: Record<string, string>;
  body?: Buffer | undefined;
}

/** A node that is mounted on two servers. One gives its requests a `body` property, which selects tRPC's adapter. */
async function bothWays(options: Partial<NodeOptions> = {}) {
  const cluster = await BareCluster.start(1, {
    http: { allowedOrigins: ['https://app.example'] },
    ...options,
  });
  const handler = cluster.node('n1').handler('/', { open: true });
  const servers = [{}, { body: undefined }].map((added) =>
    createServer((request, response) => handler(Object.assign(request, added), response)).listen(
      0,
      '127.0.0.1',
    ),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const [direct = 0, adapter = 0] = servers.map((server) => (server.address() as AddressInfo).port);
  return {
    cluster,
    direct,
    directServer: servers[0] as Server,
    adapter,
    async [Symbol.asyncDispose]() {
      for (const server of servers) server.close().closeAllConnections();
      await cluster[Symbol.asyncDispose]();
    },
  };
}

async function send(port: number, { method, target: path, headers: given, body }: Request) {
  const headers = { ...given, ...(body && { 'content-length': String(body.length) }) };
  const outgoing = httpRequest({ host: '127.0.0.1', port, method, path, headers }).end(body);
  const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
  const { date, 'content-length': length, 'transfer-encoding': _, ...compared } = response.headers;
  // Each of the two writes gets its own ID.
  const text = (await buffer(response))
    .toString()
    .replace(/"written","id":\d+,"version":"[^"]+"/g, '"written"');
  return {
    isDirect: length !== undefined,
    response: { status: response.statusCode, headers: compared, text },
  };
}

const mostly = <Value>(usual: Value, ...others: Value[]) =>
  fc.oneof(
    { weight: 4 * others.length, arbitrary: fc.constant(usual) },
    ...others.map((one) => fc.constant(one)),
  );
const often = <Value>(usual: fc.Arbitrary<Value>, rare: fc.Arbitrary<Value>) =>
  fc.oneof({ weight: 6, arbitrary: usual }, rare);

const QUERIES: [string, unknown][] = [
  ['records.read', { partitionId: 'fixed', id: '1' }],
  ['records.read', { partitionId: 'fixed', id: '99' }],
  ['records.read', { partitionId: 'hidden', id: '1' }],
  ['records.get', { partitionId: 'fixed', key: 'a+b &ü%' }],
  ['records.scan', { partitionId: 'fixed' }],
  ['retention.list', undefined],
];
const MUTATIONS: [string, unknown][] = [
  ['records.append', { partitionId: 'written', message: 'ä€😀' }],
  ['records.append', { partitionId: 'no spaces', message: '' }],
  ['records.append', { partitionId: 'written', message: 'x'.repeat(70_000) }],
  ['records.put', { partitionId: 'written', key: 'k', message: 'v' }],
  ['records.delete', { partitionId: 'written', key: 'k', consistency: 'MOST' }],
];
const STRANGE_PATHS = [
  'records',
  'records.nothing',
  'records.tail.x',
  'peer.keys',
  'batches.read',
  '__proto__',
  '',
  '..',
];
const STRANGE_INPUTS = [
  '',
  ' ',
  'null',
  '[]',
  '7',
  '{',
  '{"0":null}',
  '{"length":3}',
  '{"0":{"__proto__":1}}',
];

function requests(authorization: fc.Arbitrary<string | undefined>): fc.Arbitrary<Request> {
  return fc.constantFrom('query', 'query by POST', 'mutation').chain((kind) => {
    const isGet = kind === 'query';
    const call = often(
      fc.constantFrom(...(kind === 'mutation' ? MUTATIONS : QUERIES)),
      fc.tuple(
        fc.constantFrom(...STRANGE_PATHS, 'records.read', 'records.append'),
        fc.jsonValue({ maxDepth: 1 }),
      ),
    );
    const headers = fc.record({
      authorization,
      'content-type': mostly<string | undefined>(
        isGet ? undefined : 'application/json',
        ...[undefined, 'application/json', 'Application/JSON; charset=utf-8', 'text/plain'],
      ),
      'idempotency-key': mostly<string | undefined>(undefined, 'x'.repeat(300)),
      origin: mostly<string | undefined>(undefined, 'https://app.example'),
      accept: mostly('*/*', 'application/json'),
    });
    return fc
      .record({
        calls: fc.array(call, { minLength: 1, maxLength: 4 }),
        batch: fc.oneof(
          mostly('', 'batch=0', 'batch=true'),
          mostly('batch=1', 'batch=1&batch=0', '%62atch=1'),
        ),
        strangeInput: often(fc.constant(undefined), fc.constantFrom(...STRANGE_INPUTS)),
        encode: mostly<(text: string) => string>(
          encodeURIComponent,
          (text) => encodeURIComponent(text).replaceAll('%20', '+'),
          (text) => `${encodeURIComponent(text)}%E0%A4%A`,
        ),
        extra: mostly('', 'input=7', 'other=1', 'connectionParams=7', 'a#b'),
        prefix: mostly<number[]>([], [0xef, 0xbb, 0xbf], [0xff]),
        method: mostly(isGet ? 'GET' : 'POST', isGet ? 'POST' : 'GET', 'PUT'),
        headers,
      })
      .map(({ calls: all, batch, strangeInput, encode, extra, prefix, method, headers }) => {
        const isBatch = batch.includes('=1');
        const calls = isBatch ? all : all.slice(0, 1);
        const inputs = calls.map(([, input]) => input);
        const input = strangeInput ?? JSON.stringify(isBatch ? { ...inputs } : inputs[0]) ?? '';
        const query = [batch, isGet && input !== '' && `input=${encode(input)}`, extra]
          .filter(Boolean)
          .join('&');
        return {
          method,
          target: `/trpc/${calls.map(([path]) => path)}${query && `?${query}`}`,
          headers: JSON.parse(JSON.stringify(headers)),
          body: isGet ? undefined : Buffer.concat([Buffer.from(prefix), Buffer.from(input)]),
        };
      });
  });
}

test.each(['open', 'tokens'])(
  "tRPC requests: get the same responses as from tRPC's adapter (%s)",
  async (access) => {
    await using site = await bothWays(access === 'tokens' ? CLOSED : {});
    await using owner = access === 'tokens' ? ownerOf(site.cluster) : site.cluster.client('n1');
    await owner.partition('fixed').appendAll(['first', 'x'.repeat(20_000)]);
    await owner.partition('fixed').put('a+b &ü%', 'value');
    const { token } = await owner.createToken('app', { read: ['fixed'], append: ['written'] });
    const bearer = `Bearer ${token}`;
    const authorization =
      access === 'tokens' ? mostly(bearer, undefined, `${bearer}x`) : fc.constant(undefined);
    const statuses = new Set<number | undefined>();
    let served = 0;
    const all = await fc.sample(requests(authorization), { numRuns: scaled(300), seed: SEED });
    for (const request of all) {
      const [ours, theirs] = [await send(site.direct, request), await send(site.adapter, request)];
      const label = `${request.method} ${request.target}; ${replay('packages/node/test/api/http/trpc-request.slow.test.ts')}`;
      expect(ours.response, label).toEqual(theirs.response);
      expect(theirs.isDirect, label).toBe(false);
      if (ours.isDirect) statuses.add(ours.response.status);
      served += Number(ours.isDirect);
    }
    expect(served).toBeGreaterThan(all.length / 3);
    expect([...statuses]).toEqual(
      expect.arrayContaining([200, 207, 400, ...(access === 'tokens' ? [401, 403] : [404])]),
    );
  },
);

const APPEND = Buffer.from(JSON.stringify({ partitionId: 'written', message: 'x' }));
const post = (body: Buffer): Request => ({
  method: 'POST',
  target: '/trpc/records.append',
  headers: { 'content-type': 'application/json' },
  body,
});

test('tRPC requests: a rate limit gives the same status and Retry-After header', async () => {
  await using site = await bothWays({ limits: { bytesPerSecond: 1 } });
  expect(
    (await send(site.direct, post(Buffer.concat([APPEND, Buffer.alloc(1000, ' ')])))).response.status,
  ).toBe(200);
  const [ours, theirs] = [await send(site.direct, post(APPEND)), await send(site.adapter, post(APPEND))];
  expect([ours.isDirect, ours.response.status]).toEqual([true, 429]);
  // The remaining time differs.
  const withoutNumbers = ({ response }: typeof ours) => JSON.stringify(response).replace(/\d{4,}/g, 'N');
  expect(withoutNumbers(ours)).toContain('"retry-after":"N"');
  expect(withoutNumbers(ours)).toBe(withoutNumbers(theirs));
});

test('tRPC requests: a body over the limit is refused', async () => {
  await using site = await bothWays();
  const { response } = await send(site.direct, post(Buffer.alloc(LIMITS.jsonBodyBytesMax + 1, ' ')));
  expect(response.status).toBe(413);
});

test('tRPC requests: a slow body is awaited, and those that are cut off write nothing and hold no capacity', async () => {
  await using site = await bothWays();
  const begin = async (length: number) => {
    const socket = connect(site.direct, '127.0.0.1');
    const headers = `host: localhost\r\ncontent-type: application/json\r\ncontent-length: ${length}`;
    socket.write(`POST /trpc/records.append HTTP/1.1\r\n${headers}\r\n\r\n${APPEND}`);
    const [, response] = await once(site.directServer, 'request');
    return { socket, response };
  };
  for (let bytes = 0; bytes < 2 * LIMITS.nodeCallBytesMax; bytes += LIMITS.jsonBodyBytesMax) {
    const { socket, response } = await begin(LIMITS.jsonBodyBytesMax);
    socket.destroy();
    await once(response, 'close');
  }
  const { socket } = await begin(LIMITS.jsonBodyBytesMax);
  socket.write(Buffer.alloc(LIMITS.jsonBodyBytesMax - APPEND.length, ' '));
  expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 200 /);
  socket.destroy();
  expect(await site.cluster.recordsOn('n1')).toBe(1);
});

test('an event stream is the same both ways, up to its first record or error', async () => {
  await using ways = await bothWays();
  await ways.cluster.withClient((client) => client.partition('scores').append(1));
  const firstEvents = async (port: number, query: string, headers = {}) => {
    const response = await fetch(`http://127.0.0.1:${port}/trpc/records.tail${query}`, { headers });
    let text = '';
    for await (const chunk of (response.body as ReadableStream).pipeThrough(new TextDecoderStream())) {
      text += chunk;
      if (text.split('\n\n\n').length > 2) break;
    }
    const { date, connection, 'keep-alive': _, ...compared } = Object.fromEntries(response.headers);
    return { status: response.status, headers: compared, events: text.split('\n\n\n').slice(0, 2) };
  };
  const input = (more: object) =>
    `?input=${JSON.stringify({ partitionId: 'scores', from: 'start', ...more })}`;
  const { events } = await firstEvents(ways.direct, input({}));
  expect(events).toEqual([
    expect.stringMatching(/^event: connected\n/),
    expect.stringMatching(/^data: .*\nid: /),
  ]);
  const id = /^id: (.*)/m.exec(events[1] ?? '')?.[1] ?? '';
  await ways.cluster.withClient((client) => client.partition('scores').append(4));
  // A cursor holds the time at which it was made.
  const timeless = (answer: object) => JSON.stringify(answer).replace(/(\d\.)[\w-]{20,}/g, '$1');
  for (const [query, headers] of [
    [input({})],
    [input({}), { 'last-event-id': id }],
    [`${input({})}&lastEventId=${encodeURIComponent(id)}`],
    [`${input({})}&Last-Event-Id=nonsense`],
    [input({ partitionId: 7 })],
    ['?input={'],
    ['?input=[]&lastEventId=1'],
    [''],
  ] as const)
    expect(timeless(await firstEvents(ways.direct, query, headers)), query).toEqual(
      timeless(await firstEvents(ways.adapter, query, headers)),
    );
});
