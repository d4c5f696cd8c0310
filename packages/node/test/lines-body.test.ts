// Bodies of lines, as log shippers and curl send them: all lines of one are written, or none.
import { createNode, type MendlogNode } from '@mendlog/node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { temporaryFolder } from './temporary-folder.js';

const folder = temporaryFolder();
let node: MendlogNode;
let partitions = 0;

beforeAll(async () => {
  node = await createNode({ dataDir: folder.path });
});
afterAll(async () => {
  await node.close();
  folder[Symbol.dispose]();
});

async function send(body: string | Uint8Array<ArrayBuffer>, type?: string, query = '') {
  const partition = `p${++partitions}`;
  const headers = type === undefined ? {} : { 'content-type': type };
  const url = `${node.url}/api/write/${partition}${query}`;
  const response = await fetch(url, { method: 'POST', headers, body });
  const page = await (await fetch(`${node.url}/api/scan/${partition}?limit=1000`)).json();
  const messages = page.records?.map(({ message }: { message: string }) => message) ?? [];
  return { status: response.status, answer: await response.json(), messages };
}

test.each([
  ['by curl', 'application/x-www-form-urlencoded'],
  ['by a shipper', 'application/x-ndjson'],
  ['as text', 'text/plain; charset=utf-8'],
  ['as JSON, which each line may be', 'application/json'],
  ['without a type', ''],
])('lines: each is a record, in their order (sent %s)', async (_, type) => {
  const { status, answer, messages } = await send('{"a":1}\r\n\n  two & = %41\nlast', type);
  expect(status).toBe(201);
  expect(answer).toMatchObject({ id: 1, records: 4, acks: 1, consistency: 'QUORUM' });
  expect(messages).toEqual(['{"a":1}', '', '  two & = %41', 'last']);
});

test('lines: the level is in the query', async () => {
  expect((await send('x\n', undefined, '?consistency=ALL')).answer).toMatchObject({ consistency: 'ALL' });
});

test.each<[string, string | Uint8Array<ArrayBuffer>, number, string]>([
  ['no line', '', 400, 'at least one line is required'],
  ['more lines than one write has', 'x\n'.repeat(4097), 400, 'at most 4096 records'],
  ['more than a body holds', 'x'.repeat(2 * 1024 * 1024 + 1), 413, 'the body exceeds the limit of'],
  ['a value that is too large', `one\n${'x'.repeat(1024 * 1024 + 1)}`, 413, 'a value'],
  ['bytes that are no text', Uint8Array.of(0x61, 0x0a, 0xff), 400, 'the body is not UTF-8'],
])('lines: of %s nothing is written', async (_, body, status, why) => {
  const refused = await send(body);
  expect(refused).toMatchObject({ status, answer: { detail: expect.stringContaining(why) }, messages: [] });
});
