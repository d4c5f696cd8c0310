// ETag and the conditional headers of HTTP. tests/cluster/condition-surfaces.slow.test.ts judges the conditions of writes.
import { createNode, type MendlogNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, expect, test } from 'vitest';

const ORIGIN = 'https://app.example';
const folder = temporaryFolder();
let node: MendlogNode;

beforeAll(async () => {
  node = await createNode({
    id: 'n1',
    dataDir: folder.path,
    listen: '127.0.0.1:0',
    http: { allowedOrigins: [ORIGIN] },
  });
});
afterAll(async () => {
  await node.close();
  folder[Symbol.dispose]();
});

async function send(place: string, headers: Record<string, string> = {}, body?: object | string) {
  const [method = '', path] = place.split(' ');
  const response = await fetch(`${node.url}${path}`, {
    method,
    headers: { 'content-type': 'application/json', ...headers },
    body: typeof body === 'object' ? JSON.stringify(body) : (body ?? null),
  });
  const { status } = response;
  return {
    status,
    etag: response.headers.get('etag'),
    headers: response.headers,
    text: await response.text(),
  };
}

const message = { message: 'm' };
const HEADERS = {
  'If-Match': '*',
  'If-None-Match': '*',
  'If-Unmodified-Since': 'Sun, 06 Nov 1994 08:49:37 GMT',
};
const headOf = async (partition: string) => JSON.parse((await send(`GET /api/head/${partition}`)).text).head;

test('entity tags: a key of a serial partition has its version as its tag, until it is deleted', async () => {
  const path = '/api/keys/tags@serial/k';
  const { etag, text } = await send(`PUT ${path}`, {}, message);
  expect(etag).toBe(`"${JSON.parse(text).version}"`);
  for (const place of [`GET ${path}`, `HEAD ${path}`, 'GET /api/keys/tags%40serial/k'])
    expect(await send(place)).toMatchObject({ status: 200, etag });
  expect(await send(`PUT ${path}`, { 'if-none-match': '*' }, message)).toMatchObject({ status: 412, etag });
  expect(await send(`DELETE ${path}`, { 'if-match': etag ?? '' })).toMatchObject({ status: 200, etag: null });
  expect(await send(`GET ${path}`, { 'if-match': '*' })).toMatchObject({ status: 404, etag: null });
});

test.each(['reads@serial', 'reads'])(
  'entity tags: a get honours the headers only in a serial partition (%s)',
  async (partition) => {
    const path = `/api/keys/${partition}/k`;
    const tag = `"${JSON.parse((await send(`PUT ${path}`, {}, message)).text).version}"`;
    const cases: [Record<string, string>, number][] = [
      [{ 'if-none-match': tag }, 304],
      [{ 'if-none-match': `"x", W/${tag}` }, 304],
      [{ 'if-none-match': '*' }, 304],
      [{ 'if-none-match': '"x"' }, 200],
      [{ 'if-match': tag }, 200],
      [{ 'if-match': `W/${tag}` }, 412],
      [{ 'if-match': '"x"', 'if-none-match': tag }, 412],
      [{ 'if-match': 'x' }, 400],
    ];
    for (const [headers, status] of cases)
      expect(await send(`GET ${path}`, headers), JSON.stringify(headers)).toMatchObject(
        partition === 'reads' ? { status: 200, etag: null } : { status, etag: status === 400 ? null : tag },
      );
  },
);

test('entity tags: a tag that a proxy has changed gets an error that says so', async () => {
  const path = '/api/keys/proxied@serial/k';
  const stale = (await send(`PUT ${path}`, {}, message)).etag;
  const etag = (await send(`PUT ${path}`, {}, message)).etag ?? '';
  for (const [method, body] of [['GET'], ['PUT', message], ['DELETE']] as const) {
    const detailFor = async (tags: string): Promise<string> => {
      const response = await send(`${method} ${path}`, { 'if-match': tags }, body);
      expect(response, `${method} ${tags}`).toMatchObject({ status: 412, etag });
      return JSON.parse(response.text).detail;
    };
    for (const tags of [
      `W/${etag}`,
      `${stale}, W/${etag}`,
      `W/${stale}, W/${etag}`,
      etag.replace(/"$/, '-gzip"'),
    ])
      expect(await detailFor(tags)).toMatch(/weak.* proxy .* send the version that you read/);
    // The remedy must not turn a stale write into one that succeeds.
    expect(await detailFor(`W/${stale}`)).toMatch(/weak.* send the version that you read/);
    for (const tags of [`${stale}`, `${stale}, W/"other"`])
      expect(await detailFor(tags)).not.toContain('weak');
  }
  expect(await headOf('proxied@serial')).toBe(2);
});

test('entity tags: an invalid header or field is refused, and nothing is written', async () => {
  const path = '/api/keys/invalid@serial/k';
  const tags = (count: number) => Array.from({ length: count }, (_, i) => `"${i + 1}-0000000000000"`).join();
  for (const name of ['if-match', 'if-none-match'])
    for (const value of ['', ',', '1-0000000000000', '"a" "b"', '"a', '*, "a"', 'w/"a"', tags(65)])
      expect(await send(`PUT ${path}`, { [name]: value }, message), value).toMatchObject({ status: 400 });
  for (const fields of [
    { ifVersion: null },
    { ifVersion: '' },
    { ifVersion: '1' },
    { ifHead: 0 },
    { ifabsent: true },
  ]) {
    expect(await send(`PUT ${path}`, {}, { ...message, ...fields })).toMatchObject({ status: 400 });
    const writes = [{ put: 'k', ...message, ...fields }];
    expect(await send('POST /api/write-all/invalid@serial', {}, { writes })).toMatchObject({ status: 400 });
  }
  for (const query of ['ifHead=', 'ifHead=0x0', 'ifHead=-1', 'ifAbsent=true'])
    expect(await send(`POST /api/write/invalid@serial?${query}`, {}, 'm'), query).toMatchObject({
      status: 400,
    });
  const writes = Array.from({ length: 1025 }, (_, i) => ({ delete: `k${i}`, ifAbsent: true }));
  expect(await send('POST /api/write-all/invalid@serial', {}, { writes })).toMatchObject({ status: 413 });
  expect(await headOf('invalid@serial')).toBe(0);
  expect(await send(`PUT ${path}`, { 'if-none-match': tags(64) }, message)).toMatchObject({ status: 200 });
});

test.each(Object.entries(HEADERS))(
  'conditions: every write that cannot honour %s is refused with the remedy',
  async (name, value) => {
    const { paths } = JSON.parse((await send('GET /openapi.json')).text);
    const before = (await send('GET /api/partitions')).text;
    const append = { partitionId: 'refused@serial', ...message };
    const requests: [string, (object | string)?, object?][] = [
      ['POST /trpc/records.append', append],
      ['POST /trpc/records.put', { ...append, key: 'k' }],
      ['POST /trpc/records.append,records.append?batch=1', { 0: append, 1: append }],
      ['POST /trpc/records.append?batch=1', { 0: append }, { 'trpc-accept': 'application/jsonl' }],
      ['POST /elasticsearch/refused/_bulk', '{"create":{}}\n{}\n'],
      ['PUT /api/keys/refused/k', message],
      ['DELETE /api/keys/refused/k'],
    ];
    for (const [path, operations] of Object.entries<object>(paths))
      for (const method of Object.keys(operations)) {
        const isHonoured = path.endsWith('{key}') && name !== 'If-Unmodified-Since';
        const isRead = method === 'get' || /preview$/.test(path);
        if (!isRead && !isHonoured)
          requests.push([`${method.toUpperCase()} ${path.replace(/{\w+}/g, 'refused@serial')}`, {}]);
      }
    expect(requests.length).toBeGreaterThan(30);
    for (const [place, body, headers] of requests) {
      const { status, text } = await send(place, { [name]: value, ...headers }, body);
      expect.soft(text, place).toMatch(new RegExp(`${name}.* ends in @serial`));
      // A streamed batch has its errors in the body.
      expect.soft(status, place).toBe(headers === undefined ? 400 : 200);
    }
    expect((await send('GET /api/partitions')).text).toBe(before);
  },
);

test('conditions: log senders cannot pass one that would be ignored', async () => {
  const body = '{"create":{}}\n{}\n';
  for (const path of [
    '/api/ingest/sent@serial',
    '/v1/logs',
    '/loki/api/v1/push',
    '/elasticsearch/sent/_bulk',
  ])
    expect(await send(`POST ${path}?ifHead=7`, {}, body), path).toMatchObject({
      status: 400,
      text: expect.stringContaining('ifHead'),
    });
  const { text } = await send('POST /elasticsearch/sent/_bulk', {}, '{"index":{"if_seq_no":3}}\n{}\n');
  expect(JSON.parse(text).items).toMatchObject([{ index: { status: 400 } }]);
  expect((await send('GET /api/partitions')).text).not.toContain('sent');
});

test('conditions: an Idempotency-Key header makes a conditional write safe to repeat', async () => {
  const requests: [string, object][] = [
    ['POST /api/write', { partitionId: 'once@serial', ...message, ifHead: 0 }],
    [
      'POST /api/write-all/once@serial',
      {
        writes: [{ put: 'k', messageBase64: '/w==', ifAbsent: true }, { append: { messageBase64: '/w==' } }],
      },
    ],
  ];
  for (const [place, body] of requests) {
    const { text } = await send(place, { 'idempotency-key': place }, body);
    expect(await send(place, { 'idempotency-key': place }, body)).toMatchObject({ text });
    expect(await send(place, {}, body)).toMatchObject({ status: 412 });
  }
  expect(await headOf('once@serial')).toBe(3);
});

test('keys: a put or delete that is repeated with its Idempotency-Key does not undo a later write', async () => {
  for (const [method, body] of [
    ['PUT', message],
    ['DELETE', undefined],
  ] as const) {
    const write = (partition: string) =>
      send(`${method} /api/keys/${partition}/k`, { 'idempotency-key': method }, body);
    const { text } = await write('repeats@serial');
    await send('PUT /api/keys/repeats@serial/k', {}, { message: 'later' });
    expect(await write('repeats@serial')).toMatchObject({ status: 200, text });
    expect((await send('GET /api/keys/repeats@serial/k')).text).toContain('later');
    expect(await write('repeats')).toMatchObject({ status: 400, text: expect.stringContaining('@serial') });
  }
});

test('entity tags: a page of an allowed origin can send the headers and read the tag', async () => {
  const path = '/api/keys/cors@serial/k';
  const preflight = {
    origin: ORIGIN,
    'access-control-request-method': 'PUT',
    'access-control-request-headers': 'if-match,if-none-match',
  };
  expect((await send(`OPTIONS ${path}`, preflight)).headers.get('access-control-allow-headers')).toBe(
    'if-match,if-none-match',
  );
  expect(
    (await send(`PUT ${path}`, { origin: ORIGIN }, message)).headers.get('access-control-expose-headers'),
  ).toContain('etag');
});

test('entity tags: the OpenAPI document describes the headers and statuses', async () => {
  const {
    get,
    put,
    delete: remove,
  } = JSON.parse((await send('GET /openapi.json')).text).paths['/api/keys/{partitionId}/{key}'];
  for (const { parameters, responses } of [get, put, remove]) {
    expect(parameters.slice(-2)).toMatchObject([
      { name: 'If-Match', in: 'header' },
      { name: 'If-None-Match' },
    ]);
    expect(responses).toHaveProperty('412.headers.ETag');
  }
  for (const response of [get.responses[200], get.responses[304], put.responses[200]])
    expect(response).toHaveProperty('headers.ETag');
});
