// Elasticsearch's bulk API. tests/system/elasticsearch-senders.test.ts has real senders.
import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { MendlogError } from '@mendlog/core';
import { createGateway, createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { ownerProof } from '@mendlog/transport/psk';
import { afterAll, describe, expect, test } from 'vitest';
import { parseBulk } from '../../../src/extensions/ingest/bulk-items.ts';
import { BulkWrite } from '../../../src/extensions/ingest/bulk-write.ts';
import { sendOutcomes } from '../../../src/extensions/ingest/elasticsearch-responses.ts';
import { storeEvents } from '../../../src/extensions/ingest/store-events.ts';
import { MIB, post, storedIn } from '../../support/log-bodies.ts';

const secret = 'a secret for the tests of ingest';
const owner = { authorization: `Bearer ${ownerProof(Buffer.from(secret))}` };
const folder = temporaryFolder();
const node = await createNode({ id: 'n1', dataDir: folder.path, secret, access: 'tokens' });
const gateway = await createGateway({
  listen: ['127.0.0.1:0'],
  nodes: { n1: node.url ?? '' },
  secret,
  access: 'tokens',
});
afterAll(async () => {
  await gateway.close();
  await node.close();
  folder[Symbol.dispose]();
});

const item = (_index: string, document = '{}', action = 'index') =>
  `${JSON.stringify({ [action]: { _index } })}\n${document}\n`;
const resultsIn = ({ items }: { items: Record<string, { _index: string; status: number }>[] }) =>
  items.flatMap(Object.entries).map(([action, { _index, status }]) => `${action} ${_index} ${status}`);

describe.each([
  ['node', node.url ?? ''],
  ['gateway', gateway.urls[0] ?? ''],
])('elasticsearch: on a %s', async (name, url) => {
  const grant = JSON.stringify({ name, append: ['app*'], prefix: `${name}.` });
  const { token } = (await post(`${url}/api/tokens`, grant, owner)).answer;
  const headers = { authorization: `Bearer ${token}` };
  const bulk = (body: string | Uint8Array, path = '_bulk') =>
    post(`${url}/elasticsearch/${path}`, body, headers);
  const stored = (partition: string) => storedIn(url, `${name}.${partition}`, owner);

  test('each item is authorized separately and has its own result', async () => {
    const exact = '{"id": 12345678901234567890, "index":{}}';
    const body = [
      item('app', exact),
      item('other'),
      '{"delete":{"_index":"app","_id":"1"}}\n',
      item('app', '{"doc":{}}', 'update'),
      item('app', 'x'.repeat(MIB + 1)),
      item('app', ''),
      item('app@2', '{"n":2}', 'create'),
      '{"create":{}}\n{"n":3}\n',
      '{"index":{}}',
    ];
    const { status, answer } = await bulk(body.join(''), 'app/_bulk?refresh=true');
    expect([status, answer.errors]).toEqual([200, true]);
    expect(resultsIn(answer)).toEqual([
      'index app 201',
      'index other 403',
      'delete app 400',
      'update app 400',
      'index app 201',
      'index app 400',
      'create app_2 201',
      'create app 201',
      'index app 400',
    ]);
    expect(await Promise.all(['app', 'app_2', 'other'].map(stored))).toEqual([
      [exact, 'x'.repeat(MIB), 'x', '{"n":3}'],
      ['{"n":2}'],
      [],
    ]);
  });

  test('only the first 100 failures have a full reason', async () => {
    const { items } = (await bulk(item('other').repeat(101))).answer;
    expect(items[99].index.error.reason).toContain('no permission to append on partition other');
    expect(items[100].index.error).toEqual({ type: 'security_exception', reason: 'FORBIDDEN' });
  });

  test('the index of a system partition is refused', async () => {
    const all = await post(
      `${url}/api/tokens`,
      JSON.stringify({ name: `${name}-all`, append: ['*'] }),
      owner,
    );
    const { answer } = await post(`${url}/elasticsearch/_bulk`, item('__mendlog.consumers'), {
      authorization: `Bearer ${all.answer.token}`,
    });
    expect(answer.items[0].index.status).toBeOneOf([400, 403]);
  });

  test('a bulk file is accepted however its text was encoded', async () => {
    const clean = item('app-saved', '{"a":"ä"}');
    const files = [
      `\ufeff${clean}`,
      clean.replaceAll('\n', '\r\n'),
      clean.trim(),
      `\n${clean}\n \n`,
      Buffer.from(`\ufeff${clean}`, 'utf16le'),
    ];
    for (const file of files) expect((await bulk(file)).answer.errors).toBe(false);
    expect(await stored('app-saved')).toEqual(files.map(() => '{"a":"ä"}'));
  });

  test('an invalid action stores nothing', async () => {
    for (const line of [
      'text',
      'null',
      '{"index":1}',
      '{"upsert":{}}',
      '{"index":{},"a":1}',
      `{"index":{"_id":"${'x'.repeat(16_384)}"}}`,
    ]) {
      const error = { reason: expect.stringContaining('action 2 must be') };
      expect(await bulk(`${item('app-bad')}${line}\n{}\n`)).toMatchObject({ status: 400, answer: { error } });
    }
    expect(await stored('app-bad')).toEqual([]);
  });

  test('a token is accepted as a password or as an API key', async () => {
    const forms = (key: string) => [
      `Basic ${btoa(`elastic:${key}`)}`,
      `ApiKey ${btoa(`id:${key}`)}`,
      `ApiKey ${key}`,
      `apikey  ${key}`,
    ];
    const send = (authorization: string) =>
      post(`${url}/elasticsearch/_bulk`, item('app-keys'), { authorization });
    for (const form of forms(token)) expect((await send(form)).status).toBe(200);
    for (const form of ['', ...forms(`${token}x`), ...forms('wrong')]) {
      const refused = await send(form);
      expect(refused).toMatchObject({ status: 401, answer: { error: { type: 'security_exception' } } });
      expect(refused.headers.get('www-authenticate')).toContain('Basic');
    }
    expect(await stored('app-keys')).toHaveLength(4);
  });

  test.each([
    ['GET', '', 200, '"number":"8.'],
    ['HEAD', '/', 200, ''],
    ['GET', '/_license', 200, '"active"'],
    ['GET', '/_cluster/health?timeout=5s', 200, '"green"'],
    ['PUT', '/_index_template/app', 200, '"acknowledged":true'],
    ['PUT', '/%3Clogstash-%7Bnow%2Fd%7D-000001%3E', 200, '"acknowledged":true'],
    ['PUT', '/app/_doc/1', 404, 'bulk API'],
    ['PUT', '/app/_doc/_bulk', 200, '"items":[]'],
    ['POST', '/_bulk?consistency=MOST', 400, 'consistency'],
    ['POST', '/app/_refresh', 200, '"failed":0'],
    ['GET', '/_bulk', 405, 'POST'],
    ['POST', '/app/_doc', 404, 'bulk API'],
    ['DELETE', '/_data_stream/app', 404, 'bulk API'],
  ])('%s /elasticsearch%s responds with %i', async (method, path, status, text) => {
    const response = await fetch(`${url}/elasticsearch${path}`, { method, headers });
    expect([response.status, response.headers.get('x-elastic-product')]).toEqual([status, 'Elasticsearch']);
    expect(await response.text()).toContain(text);
  });
});

test('elasticsearch: what the cluster cannot store fails in the way that its sender retries', async () => {
  using own = temporaryFolder();
  const stopped = await createNode({ id: 'n1', dataDir: own.path });
  await using alone = await createGateway({ listen: ['127.0.0.1:0'], nodes: { n1: stopped.url ?? '' } });
  await stopped.close();
  const send = (agent: string) =>
    post(`${alone.urls[0]}/elasticsearch/_bulk`, item('app') + item('app', '{}', 'update'), {
      'user-agent': agent,
    });
  const [whole, items] = await Promise.all([send('Logstash/8.19.0'), send('elasticsearch-js/9.0.0')]);
  expect(whole).toMatchObject({
    status: 503,
    answer: { error: { type: 'es_rejected_execution_exception' } },
  });
  expect(resultsIn(items.answer)).toEqual(['index app 429', 'update app 400']);
}, 30_000);

test('elasticsearch: after a batch fails, exactly the stored items are reported as stored', async () => {
  const limits = { account: { take: () => undefined }, nextSlice: async () => {} };
  const body = Array.from({ length: 10_000 }, (_, n) => item(`p${n % 2}`, `{"n":${n}}`)).join('');
  const write = new BulkWrite(await parseBulk(Buffer.from(body), { index: undefined, ...limits }));
  const stored: string[] = [];
  let appends = 0;
  const append = async (_: string, values: Uint8Array[]) => {
    if (++appends === 3) throw new MendlogError('DISK_FULL', 'full');
    stored.push(...values.map(String));
  };
  const ports = { runtime: performance, caller: { isCancelled: false }, append };
  await expect(storeEvents({ ...write.source, ...limits, onDecoded() {} }, ports)).rejects.toThrow('full');
  const confirmed = write.outcomes().filter(({ error }) => error === undefined);
  expect(confirmed.map(({ item }) => String(item.value)).sort()).toEqual(stored.sort());
  expect(confirmed).toHaveLength(3 * 2048);

  const statuses = ['Logstash/8.19.0', 'Vector/0.50.0'].map((agent) => {
    const response = new ServerResponse(
      Object.assign(new IncomingMessage(new Socket()), { headers: { 'user-agent': agent } }),
    );
    sendOutcomes(response, write.outcomes(), 0);
    return response.statusCode;
  });
  expect(statuses).toEqual([200, 503]);
});
