// Request bodies with one record per line, as log shippers and curl send them. Either all lines of a body are
// written, or none.
import { gzipSync } from 'node:zlib';
import { createNode, type MendlogNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, beforeAll, expect, test } from 'vitest';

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

const gzip = (text: string) => new Uint8Array(gzipSync(text));

async function send(body: string | Uint8Array<ArrayBuffer>, type?: string, query = '') {
  const partition = `p${++partitions}`;
  const headers = type === undefined ? {} : { 'content-type': type };
  const url = `${node.url}/api/write/${partition}${query}`;
  const response = await fetch(url, { method: 'POST', headers, body });
  const page = await (await fetch(`${node.url}/api/scan/${partition}?limit=1000`)).json();
  const messages =
    page.records?.map(
      (record: Record<string, string>) => record.message ?? Buffer.from(record.messageBase64 ?? '', 'base64'),
    ) ?? [];
  return { status: response.status, answer: await response.json(), messages };
}

test.each([
  ['by curl', 'application/x-www-form-urlencoded'],
  ['by a shipper', 'application/x-ndjson'],
  ['as text', 'text/plain; charset=utf-8'],
  ['as JSON', 'application/json'],
  ['without a type', ''],
])('lines: each line becomes a record, in order (sent %s)', async (_, type) => {
  const { status, answer, messages } = await send('{"a":1}\r\n\n  two & = %41\nlast', type);
  expect(status).toBe(201);
  expect(answer).toMatchObject({ id: 1, records: 4, acks: 1, consistency: 'QUORUM' });
  expect(messages).toEqual(['{"a":1}', '', '  two & = %41', 'last']);
});

test.each([
  ['gzip', gzip('one\ntwö\n')],
  ['a byte order mark', '\ufeffone\r\ntwö\r\n'],
  ['UTF-16', new Uint8Array(Buffer.from('\ufeffone\r\ntwö\r\n', 'utf16le'))],
])('lines: a file saved with %s gives the same records', async (_, body) => {
  expect(await send(body)).toMatchObject({ status: 201, messages: ['one', 'twö'] });
});

test('lines: a line that is not UTF-8 is stored unchanged', async () => {
  const { messages } = await send(new Uint8Array(Buffer.from('a\nJ\xfcrgen\r\nb', 'latin1')));
  expect(messages).toEqual(['a', Buffer.from('J\xfcrgen', 'latin1'), 'b']);
});

test('lines: a form upload is refused, because its boundaries would become records', async () => {
  const refused = await send('--b\r\n\r\none\r\n--b--', 'multipart/form-data; boundary=b');
  expect(refused).toMatchObject({
    status: 415,
    answer: { detail: expect.stringContaining('--data-binary') },
    messages: [],
  });
});

test('lines: the consistency level is read from the query string', async () => {
  expect((await send('x\n', undefined, '?consistency=ALL')).answer).toMatchObject({ consistency: 'ALL' });
});

test.each<[string, string | Uint8Array<ArrayBuffer>, number, string]>([
  ['no lines', '', 400, 'at least one line is required'],
  ['too many lines', 'x\n'.repeat(4097), 400, 'at most 4096 records'],
  ['an oversized body', 'x'.repeat(2 * 1024 * 1024 + 1), 413, 'the body exceeds the limit of'],
  ['a value that is too large', `one\n${'x'.repeat(1024 * 1024 + 1)}`, 413, 'a value'],
  ['an oversized gzip body', gzip('x'.repeat(2 * 1024 * 1024 + 1)), 413, 'the body exceeds the limit of'],
  ['truncated gzip', gzip('one\ntwo\n').slice(0, -9), 400, 'not valid gzip'],
  ['unsupported compression', Uint8Array.of(0xfd, 0x37, 0x7a, 0x58, 0), 415, 'compressed with xz'],
])('lines: a request with %s writes nothing', async (_, body, status, why) => {
  const refused = await send(body);
  expect(refused).toMatchObject({ status, answer: { detail: expect.stringContaining(why) }, messages: [] });
});
