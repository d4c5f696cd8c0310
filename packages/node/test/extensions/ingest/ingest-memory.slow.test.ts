// A node with a heap of 128 MiB takes bodies at the limit, and refuses those over it, many at a time.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { gzipSync } from 'node:zlib';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import {
  countIn,
  field,
  JSON_TYPE,
  MIB,
  PROTOBUF_TYPE,
  post,
  resourceLogs,
  snappy,
  zstdOfRuns,
} from '../../support/log-bodies.ts';

const ENTRY = new URL('../../../src/index.ts', import.meta.url).href;
const RSS_MIB_MAX = 448;
const folder = temporaryFolder();
let child: ChildProcessWithoutNullStreams;
let url: string;

const nextLine = async () => String((await once(child.stdout, 'data'))[0]).trim();

beforeAll(async () => {
  const script = `const node = await (await import('${ENTRY}')).createNode(${JSON.stringify({ dataDir: folder.path })});
    console.log(node.url);
    const { readFileSync } = await import('node:fs');
    // On Linux, maxRSS starts at the size of the parent process.
    const peakKib = () => process.platform === 'linux'
      ? parseInt(readFileSync('/proc/self/status', 'utf8').split('VmHWM:')[1])
      : process.resourceUsage().maxRSS;
    process.stdin.on('end', process.exit).on('data', () => console.log(String(peakKib() / 1024)));`;
  child = spawn(process.execPath, ['--max-old-space-size=128', '--input-type=module', '-e', script]);
  child.stderr.pipe(process.stderr);
  url = await nextLine();
});
afterEach(async () => {
  expect((await fetch(`${url}/livez`)).status).toBe(200);
  child.stdin.write('\n');
  expect(Number(await nextLine())).toBeLessThan(RSS_MIB_MAX);
});
afterAll(async () => {
  if (child.kill('SIGKILL')) await once(child, 'exit');
  folder[Symbol.dispose]();
});

test.each(['/api/ingest/p', '/v1/logs', '/loki/api/v1/push', '/elasticsearch/_bulk'])(
  'ingest limits: an excessive declared length is refused before the body is sent (%s)',
  async (path) => {
    const sent = request(url + path, {
      method: 'POST',
      headers: { ...JSON_TYPE, 'content-length': 2 ** 31 },
    });
    sent.on('error', () => {}).flushHeaders();
    expect((await once(sent, 'response'))[0].statusCode).toBe(413);
    sent.destroy();
  },
);

test('ingest limits: 32 MiB is accepted, and one more byte is rejected', async () => {
  const body = Buffer.alloc(32 * MIB, 'x').fill('\na', 32 * MIB - 2);
  expect((await post(`${url}/api/ingest/edge`, body)).answer).toMatchObject({ records: 33, rejected: 0 });
  const sent = request(`${url}/api/ingest/edge`, { method: 'POST' }).on('error', () => {});
  sent.write(body);
  sent.write('a');
  expect((await once(sent, 'response'))[0].statusCode).toBe(413);
  sent.destroy();
  expect(await countIn(url, 'edge')).toBe(33);
});

test('ingest limits: 16 concurrent gzip bodies that each expand to 1 GiB are rejected', async () => {
  const bomb = Buffer.concat(Array(256).fill(gzipSync(Buffer.alloc(4 * MIB, 'a\n'))));
  const responses = await Promise.all(Array.from({ length: 16 }, () => post(`${url}/api/ingest/bomb`, bomb)));
  expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([413]));
  expect(await countIn(url, 'bomb')).toBe(0);
});

test('ingest limits: 16 concurrent zstd bodies that each expand to 1 GiB are rejected', async () => {
  const bomb = zstdOfRuns(Array(8192).fill(['a', MIB / 8]));
  const responses = await Promise.all(Array.from({ length: 16 }, () => post(`${url}/api/ingest/bomb`, bomb)));
  expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([413]));
});

test('ingest limits: a bulk request is limited to 100,000 actions', async () => {
  const bulk = (count: number) => post(`${url}/elasticsearch/bulk/_bulk`, '{"index":{}}\n{}\n'.repeat(count));
  const [full, over] = await Promise.all([bulk(100_000), bulk(100_001)]);
  expect([full.answer.items.length, over.status, await countIn(url, 'bulk')]).toEqual([
    100_000, 413, 100_000,
  ]);
});

test('ingest limits: an oversized Snappy body is refused based on its declared length', async () => {
  const push = (body: Uint8Array) => post(`${url}/loki/api/v1/push`, body, PROTOBUF_TYPE);
  expect((await push(Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0x0f, 0))).status).toBe(413);
  expect((await push(snappy(field(1, field(2, field(2, 'x'.repeat(9 * MIB))))))).answer).toMatchObject({
    detail: expect.stringContaining('exceeds the limit'),
  });
});

test('ingest limits: a large resource or label set over many records stores nothing', async () => {
  const large = 'x'.repeat(MIB / 2);
  const otlp = resourceLogs(['a', large], Buffer.alloc(4 * MIB, field(2)));
  expect((await post(`${url}/v1/logs`, otlp, PROTOBUF_TYPE)).status).toBe(413);
  const loki = JSON.stringify({ streams: [{ stream: { large }, values: Array(100_000).fill(['1', '']) }] });
  expect((await post(`${url}/loki/api/v1/push`, loki, JSON_TYPE)).status).toBe(413);
  expect(await countIn(url, 'logs')).toBe(0);
});

test('ingest limits: millions of tiny values are not held in memory at once', async () => {
  const values = `[${'{},'.repeat(8_000_000)}{}]`;
  const body = `{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"attributes":${values}},{}]}]}]}`;
  const { answer } = await post(`${url}/v1/logs`, body, { ...JSON_TYPE, 'x-mendlog-partition': 'tiny' });
  expect(answer).toMatchObject({ partialSuccess: { rejectedLogRecords: '1' } });
});

test('ingest limits: 4 concurrent events of 7 MiB are stored', async () => {
  const body = `{"streams":[{"values":[["1","${'x'.repeat(7 * MIB)}"]]}]}`;
  const headers = { ...JSON_TYPE, 'x-mendlog-partition': 'long' };
  const responses = await Promise.all(
    Array.from({ length: 4 }, () => post(`${url}/loki/api/v1/push`, body, headers)),
  );
  expect(responses).toMatchObject(Array(4).fill({ answer: { records: 8 } }));
});
