// REST cases that docs/rest.md does not show: duplicate or misplaced parameters, text encodings, unusual keys and
// reverse scans.
import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';
import { rawRequest, sendRaw } from '../../support/raw-http.ts';

test.each([
  ['a level in the query', '?consistency=ALL', {}, 'PUT /api/keys/:partitionId/:key takes no query'],
  [
    'another key in the body',
    '',
    { key: 'other' },
    'key in the path conflicts with key in the query or body',
  ],
  ['another partition in the body', '', { partitionId: 'q' }, 'partitionId in the path conflicts'],
])('rest: a put with %s is BAD_REQUEST, and nothing is written', async (_, query, more, why) => {
  using folder = temporaryFolder();
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  const put = (path: string, body: object) =>
    fetch(`${node.url}${path}`, { method: 'PUT', body: JSON.stringify({ message: 'm', ...body }) });
  const refused = await put(`/api/keys/p/k${query}`, more);
  expect(refused.status).toBe(400);
  expect(await refused.json()).toMatchObject({ code: 'BAD_REQUEST', detail: expect.stringContaining(why) });
  expect((await fetch(`${node.url}/api/keys/p/k`)).status).toBe(404);
  expect((await put('/api/keys/p/k', { partitionId: 'p', key: 'k' })).status).toBe(200);
});

test('rest: a reverse scan returns the last record first, and `next` is the upper bound of the next page', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  for (const message of ['one', 'two', 'three'])
    await fetch(`${node.url}/api/write`, {
      method: 'POST',
      body: JSON.stringify({ partitionId: 'p', message }),
    });
  const scan = (query: string) => fetch(`${node.url}/api/scan/p?${query}`);
  const page: { next?: string } = await (await scan('reverse=true&limit=2')).json();
  expect(page).toMatchObject({ records: [{ message: 'three' }, { message: 'two' }] });
  const rest = await (await scan(`reverse=true&limit=2&to=${page.next}`)).json();
  expect(rest).toMatchObject({ records: [{ message: 'one' }] });
  expect(rest).not.toHaveProperty('next');
  expect(await (await scan('reverse=false&limit=1')).json()).toMatchObject({ records: [{ message: 'one' }] });
  for (const query of ['reverse', 'reverse=', 'reverse=1', 'reverse=TRUE'])
    expect((await scan(query)).status, query).toBe(400);
});

test.each<[string, string, BufferEncoding]>([
  ['UTF-8 with a byte-order mark', '\ufeff', 'utf8'],
  ['UTF-16 with a byte-order mark', '\ufeff', 'utf16le'],
])('rest: the text encoding of a body is detected (%s)', async (_, mark, encoding) => {
  using folder = temporaryFolder();
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  const body = Buffer.from(`${mark}{"partitionId": "p", "message": "café"}\r\n`, encoding);
  expect((await fetch(`${node.url}/api/write`, { method: 'POST', body })).status).toBe(201);
  expect(await (await fetch(`${node.url}/api/read/p/1`)).json()).toMatchObject({ message: 'café' });
});

test('rest: "." and ".." are ordinary keys (sent unescaped)', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  for (const key of ['.', '..', '%2e%2E']) {
    const body = JSON.stringify({ message: `at ${key}` });
    const put = await sendRaw(node.url, rawRequest(`PUT /api/keys/settings/${key}`, {}, body));
    expect([key, put.status]).toEqual([key, 200]);
    const got = await sendRaw(node.url, rawRequest(`GET /api/keys/settings/${key}`));
    expect(got.text).toContain(`"key":"${decodeURIComponent(key)}","message":"at ${key}"`);
  }
});

test('rest: an invalid query parameter gets a specific message', async () => {
  using folder = temporaryFolder();
  await using node = await createNode({ id: 'n1', dataDir: folder.path, listen: '127.0.0.1:0' });
  const responseTo = async (path: string, init?: RequestInit) => {
    const answer = await fetch(`${node.url}${path}`, init);
    const { detail }: { detail?: string } = await answer.json();
    return `${answer.status} ${detail}`;
  };
  expect(await responseTo('/api/scan/p?limit=0')).toBe('400 limit: expected a whole number from 1 to 1000');
  expect(await responseTo('/api/scan/p?reverse=1')).toBe('400 reverse: expected true or false');
  for (const time of ['2026-11-24', '24.11.2026', '2026-11-24T12:00:00', '1797555301943000000', 'now'])
    expect(await responseTo(`/api/scan/p?fromTime=${time}`), time).toMatch(
      /^400 fromTime: expected a date and time with a zone, such as 2026-11-24T12:00:00Z, or milliseconds /,
    );
  const drop = { method: 'POST', body: '{"target": "node9"}' };
  expect(await responseTo('/api/hints/drop', drop)).toBe('404 unknown node node9; the nodes are n1');
  const inBody = { method: 'DELETE', body: '{"consistency": "ALL"}' };
  expect(await responseTo('/api/keys/p/k', inBody)).toBe(
    '400 DELETE /api/keys/:partitionId/:key takes no body: consistency belongs in the query',
  );
  expect(await responseTo('/api/keys/p/k', { method: 'DELETE', body: '{}' })).toBe('200 undefined');
  const quoted = { method: 'POST', body: "'{partitionId:p}'" };
  expect(await responseTo('/api/write', quoted)).toBe(
    "400 the body is not JSON: line 1, column 1: invalid symbol at '",
  );
  expect(await responseTo('/')).toBe('404 unknown path /: see /openapi.json');
  expect(await responseTo('/api/partitions/p', { method: 'PUT' })).toBe(
    '400 PUT /api/partitions/:partitionId requires a body, even if only {}',
  );
  const latin = { method: 'POST', body: Buffer.from('{"partitionId": "p", "message": "café"}', 'latin1') };
  expect(await responseTo('/api/write', latin)).toMatch(/^400 the body is not UTF-8: encode text as UTF-8/);
  const twice = { method: 'POST', body: '{"partitionId": "p", "message": "old", "message": "new"}' };
  expect(await responseTo('/api/write', twice)).toBe('400 duplicate key message in the body');
});
