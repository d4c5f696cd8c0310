// Regression tests for differences between the OpenAPI document and the API's behaviour, which a request fuzzer has
// found.

import { parseRecordId } from '@mendlog/core';
import { BALLOTS_PARTITION, ballotsOf, RULES_ENTRY } from '@mendlog/core/extensions';
import { createGateway, createNode, type Jobs } from '@mendlog/node';
import { soon } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

interface Schema {
  readonly const?: string;
  readonly pattern?: string;
  readonly not?: { readonly anyOf: readonly Schema[] };
  readonly properties?: Readonly<Record<string, Schema>>;
}

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly schema: Schema }[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: Schema }>> };
  readonly responses: Readonly<Record<string, { readonly content: Readonly<Record<string, object>> }>>;
}

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

const { paths } = await servedDocument();
const operations = Object.entries(paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, operation]) => ({ name: `${method} ${path}`, method, operation })),
);

/** Fetches the OpenAPI document from a gateway, which needs no running node for it. */
async function servedDocument(): Promise<Document> {
  await using gateway = await createGateway({ listen: ['127.0.0.1:0'], nodes: { n1: 'http://127.0.0.1:1' } });
  return JSON.parse(await (await fetch(`${gateway.urls[0]}/openapi.json`)).text());
}

function operationOf(name: string): Operation {
  const found = operations.find((entry) => entry.name === name);
  if (found === undefined) throw new Error(`the document has no ${name}`);
  return found.operation;
}

function statusesOf(name: string): string[] {
  return Object.keys(operationOf(name).responses);
}

test.each(operations)(
  'openapi: every response is listed with its status and content type ($name)',
  ({ operation, method }) => {
    const statuses = Object.keys(operation.responses);
    expect(statuses).toEqual(expect.arrayContaining(['400', '503', '504']));
    expect(statuses).not.toContain('default');
    if (['post', 'put'].includes(method)) expect(statuses).toEqual(expect.arrayContaining(['413', '415']));
    for (const status of statuses.filter((text) => text >= '400'))
      expect(operation.responses[status]?.content).toHaveProperty(['application/problem+json']);
  },
);

test('openapi: route-specific responses are listed on their routes', () => {
  expect(statusesOf('post /api/write')).toEqual(expect.arrayContaining(['201', '409', '503', '507']));
  expect(statusesOf('get /api/read/{partitionId}/{id}')).toEqual(
    expect.arrayContaining(['200', '404', '409']),
  );
  expect(statusesOf('post /api/coordinator/cancel')).toEqual(expect.arrayContaining(['200', '404', '409']));
  expect(operationOf('get /api/health').responses['503']?.content).toHaveProperty(['application/json']);
});

test('openapi: the record ID pattern accepts the same IDs as the core parser', () => {
  const parameters = operationOf('get /api/read/{partitionId}/{id}').parameters ?? [];
  const pattern = new RegExp(parameters.find(({ name }) => name === 'id')?.schema.pattern ?? '(?!)');
  const texts = ['0', '1', '1042', '1042-0k3v9x2m7q1ab', '999999999999999', '01', '-1', '1.0', '', ' 1'];
  texts.push('1042-', '1042-0K3V9X2M7Q1AB', '1042-gk3v9x2m7q1ab', '1042-0k3v9x2m7q1a', '1042-0k3v9x2m7q1il');
  const isTaken = (text: string): boolean => {
    try {
      parseRecordId(text);
      return true;
    } catch {
      return false;
    }
  };
  expect(texts.filter((text) => pattern.test(text))).toEqual(texts.filter(isTaken));
  expect(texts.filter(isTaken)).toHaveLength(5);
});

test('openapi: a write holds exactly one of message and messageBase64', () => {
  const { schema } = operationOf('post /api/write').requestBody?.content['application/json'] ?? {};
  expect(schema).toMatchObject({ oneOf: [{ required: ['message'] }, { required: ['messageBase64'] }] });
});

test('openapi: cancelling a finished job is a conflict, not a bad request', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  const post = (path: string, body: object) =>
    fetch(`${node.url}${path}`, { method: 'POST', body: JSON.stringify(body) });
  await post('/api/write', { partitionId: 'p', message: 'm' });
  await post('/api/coordinator/trigger', { partitionId: 'p' });
  const [job] = (
    await soon(
      'a completed job',
      async (): Promise<Jobs> =>
        JSON.parse(await (await fetch(`${node.url}/api/coordinator/jobs?status=COMPLETED`)).text()),
      ({ jobs }) => jobs.length > 0,
    )
  ).jobs;
  const response = await post('/api/coordinator/cancel', { jobId: job?.id });
  expect(response.status).toBe(409);
  expect(await response.json()).toMatchObject({ code: 'JOB_NOT_WAITING' });
});

test('openapi: a limit in a query string must be decimal digits', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  await fetch(`${node.url}/api/write`, { method: 'POST', body: '{"partitionId":"p","message":"m"}' });
  const statusOf = async (query: string) => (await fetch(`${node.url}/api/scan/p?${query}`)).status;
  for (const query of ['limit=', 'limit=0x10', 'limit=1e1', 'limit=%201', 'limit=1.5', 'limit=0'])
    expect(await statusOf(query), query).toBe(400);
  for (const query of ['limit=1', 'limit=1000']) expect(await statusOf(query), query).toBe(200);
});

test('openapi: a gateway rejects an invalid cursor for the list of hints', async () => {
  await using gateway = await createGateway({
    listen: ['127.0.0.1:0'],
    nodes: { n1: 'http://127.0.0.1:1' },
  });
  const response = await fetch(`${gateway.urls[0]}/api/hints/pending?cursor=n2/n1:1:1`);
  expect(response.status).toBe(400);
});

test('openapi: no property of a request is read-only, which would tell clients to leave it out', () => {
  const bodies = JSON.stringify(operations.map(({ operation }) => operation.requestBody));
  expect(bodies).toContain('"tokens"');
  expect(bodies).not.toContain('"readOnly"');
});

const REGISTERS = [BALLOTS_PARTITION, ballotsOf('orders@serial')];

test.each([
  ['post /api/partitions', [...REGISTERS, RULES_ENTRY]],
  ['post /api/write', REGISTERS],
  ['post /api/erase/{partitionId}', REGISTERS],
])('openapi: %s excludes the internal partitions that it refuses', (name, refused) => {
  const { parameters, requestBody } = operationOf(name);
  const schema =
    requestBody?.content['application/json']?.schema.properties?.partitionId ?? parameters?.[0]?.schema;
  const isExcluded = (partition: string) =>
    schema?.not?.anyOf.some(
      (one) => one.const === partition || (one.pattern && RegExp(one.pattern).test(partition)),
    );
  expect([...REGISTERS, RULES_ENTRY, 'orders', 'orders@serial'].filter(isExcluded)).toEqual(refused);
});

test('openapi: an ingest into an excluded partition is refused, even if it has no records', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ dataDir: folder.path });
  const statusOf = async (name: string) =>
    (await fetch(`${node.url}/api/ingest/${name}`, { method: 'POST' })).status;
  expect(await Promise.all([...REGISTERS, 'orders'].map(statusOf))).toEqual([400, 400, 200]);
});
