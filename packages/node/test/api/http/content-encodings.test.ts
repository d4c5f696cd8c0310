// Deflate and zstd bodies. tests/system/zstd.test.ts has the output of the zstd command.
import { constants, deflateRawSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { createNode } from '@mendlog/node';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, expect, test } from 'vitest';
import { decompress } from '../../../src/api/http/decompress-body.ts';
import { countIn, JSON_TYPE, MIB, post, storedIn, zstdOfRuns } from '../../support/log-bodies.ts';

const folder = temporaryFolder();
const node = await createNode({ dataDir: folder.path });
const url = node.url ?? '';
afterAll(async () => {
  await node.close();
  folder[Symbol.dispose]();
});

const zstd = (text: string) => zstdOfRuns([...text].map((character) => [character, 1]));

test.each([
  ['zlib', 'deflate', deflateSync],
  ['raw', 'Deflate', deflateRawSync],
  ['zstd', 'zstd', zstd],
  ['undeclared', '', zstd],
])('encodings: every route accepts a compressed body (%s)', async (partition, encoding, compress) => {
  const headers = { ...JSON_TYPE, 'content-encoding': encoding, 'x-mendlog-partition': partition };
  const bodies = {
    [`/api/ingest/${partition}`]: 'ready',
    [`/api/write/${partition}`]: 'ready',
    [`/elasticsearch/${partition}/_bulk`]: '{"index":{}}\n{"msg":"ready"}\n',
    '/v1/logs': '{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":{"stringValue":"ready"}}]}]}]}',
    '/loki/api/v1/push': '{"streams":[{"values":[["1798019020000000000","ready"]]}]}',
  };
  for (const [path, body] of Object.entries(bodies)) await post(url + path, compress(body), headers);
  expect(await storedIn(url, partition)).toEqual(Array(5).fill(expect.stringContaining('ready')));
});

test('encodings: every frame of a zstd body is read, also around empty and skippable ones', async () => {
  const skippable = Buffer.from('532a4d1802000000ffff', 'hex');
  // This frame ends exactly where a chunk of the output does.
  const long = zstdCompressSync(`${'a'.repeat(64 * 1024 - 1)}\n`);
  const frames = [long, zstd('one\n'), skippable, zstdCompressSync(''), zstdCompressSync('two\n'), skippable];
  await post(`${url}/api/ingest/frames`, Buffer.concat(frames));
  expect(await countIn(url, 'frames')).toBe(3);
});

test('encodings: the window of a zstd body is charged to its account', async () => {
  let taken = 0;
  const account = {
    take(bytes: number): undefined {
      taken += bytes;
    },
    close() {},
  };
  await decompress(zstdCompressSync(Buffer.alloc(MIB)), 'zstd', { bytesMax: MIB, account });
  expect(taken).toBe(2 * MIB);
});

const flushed = (text: string) => gzipSync(text, { finishFlush: constants.Z_SYNC_FLUSH });

test('encodings: gzip that is flushed after a line needs no trailer, as Logstash sends it', async () => {
  await post(`${url}/elasticsearch/flushed/_bulk`, flushed('{"index":{}}\n{"n":1}\n'), {
    'content-encoding': 'gzip',
  });
  expect(await storedIn(url, 'flushed')).toEqual(['{"n":1}']);
});

test.each([
  ['gzip', 'flushed inside a line', flushed('one\ntw'), 400],
  ['gzip', 'cut short', gzipSync('one\n').subarray(0, -8), 400],
  ['deflate', 'cut short', deflateSync('one\ntwo').subarray(0, -5), 400],
  ['deflate', 'two streams', Buffer.concat([deflateSync('one\n'), deflateSync('two\n')]), 400],
  ['deflate', 'too large', deflateSync(Buffer.alloc(32 * MIB + 1, 'a')), 413],
  ['zstd', 'cut short', zstd('one\ntwo').subarray(0, -4), 400],
  ['zstd', 'followed by text', Buffer.concat([zstd('one\n'), Buffer.from('two\n')]), 400],
  ['zstd', 'a second frame cut short', Buffer.concat([zstd('one\n'), zstd('two\n').subarray(0, 3)]), 400],
  ['zstd', 'a window of 256 MiB', zstdOfRuns([['a', 1]], 28), 400],
  ['zstd', 'too large', zstdOfRuns([...Array(256).fill(['a', MIB / 8]), ['a', 1]]), 413],
])('encodings: an invalid body stores nothing (%s, %s)', async (encoding, _, body, status) => {
  const detail = expect.stringContaining(status === 400 ? `not valid ${encoding}` : 'exceeds the limit');
  expect(await post(`${url}/api/ingest/bad`, body, { 'content-encoding': encoding })).toMatchObject({
    status,
    answer: { detail },
  });
  expect(await countIn(url, 'bad')).toBe(0);
});
