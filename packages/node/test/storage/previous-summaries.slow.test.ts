// The previous release and this one read some lines differently. Neither may trust the other's block summaries.
import { type Client, createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { loadRelease, type Release } from '@mendlog/test-support/releases';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const previous = await loadRelease('c4149db');
const today: Release = { createClient, createNode };

/** Lines that c4149db reads differently. Each has a partition, so that its block's summary describes nothing else. */
const LINES = {
  key: '{"level":30,"time":1798423262000,"module":"http","module":"db","level":50,"time":1798466462000}',
  pair: 'level=info module=http level=error module=db msg=failed',
  afternoon: '12/28/2026, 2:01:02 p.m. ERROR payment failed',
  'narrow-space': '12/28/2026, 2:01:02\u202fPM ERROR payment failed',
  koa: '  --> GET /slow 200 1,501ms 2b',
  morgan: 'GET /hung - - ms - -',
  'morgan-combined': '::1 - - [28/Dec/2026:14:01:02 +0000] "GET /hung HTTP/1.1" - - "-" "curl/8"',
  flask: 'INFO:werkzeug:127.0.0.1 - - [28/Dec/2026 14:01:02] "GET /cart HTTP/1.1" 200 -',
  url: 'GET http://shop.example/cart 200 12.5 ms - 2',
  traceback:
    '<14>1 2026-12-28T14:01:02Z web1 shop 3 - - failed#012Traceback (most recent call last):#012KeyError: 7',
  colour: '<14>1 2026-12-28T14:01:02Z web1 shop 3 - - #033[31merror#033[39m: unpaid',
};
const COPIES = 1500;
const FILTERS = [
  '*',
  'KeyError',
  'Traceback',
  'error',
  '_level:error',
  'NOT module:=http',
  'duration_ms:>1000',
  'path:=/cart',
  'client:=127.0.0.1',
];
const AFTERNOON = { fromTimeMs: Date.parse('2026-12-28T14:00Z'), toTimeMs: Date.parse('2026-12-28T15:00Z') };

/** Runs a node on the folder. When it stops, its records are in compressed blocks. */
async function withNode<Result>(release: Release, dataDir: string, use: (client: Client) => Promise<Result>) {
  await using node = await release.createNode({ id: 'n1', dataDir, listen: '127.0.0.1:0' });
  await using client = release.createClient({ nodes: [node.url] });
  return await use(client);
}

async function write(client: Client): Promise<void> {
  for (const [name, line] of Object.entries(LINES))
    await client.partition(name).appendAll(Array(COPIES).fill(line));
}

async function answers(client: Client): Promise<unknown[]> {
  const found: unknown[] = [];
  const stats = 'stats by (_partition, _level, module, method, path, client) count(), sum(duration_ms)';
  for (const filter of FILTERS)
    for (const range of [{}, AFTERNOON]) {
      const { rows } = await client.query('*', `${filter} | ${stats}`, range);
      found.push({ filter, range, rows, total: (await client.count('*', filter, range)).total });
    }
  return found;
}

test('summaries: blocks of the previous release give the answers of new ones, and the reverse', async () => {
  using old = temporaryFolder();
  using fresh = temporaryFolder();
  await withNode(previous, old.path, write);
  await withNode(today, fresh.path, write);
  const before = await withNode(previous, old.path, answers);
  const now = await withNode(today, fresh.path, answers);
  expect(now).not.toEqual(before);
  expect(await withNode(today, old.path, answers)).toEqual(now);
  for (const { path } of [old, fresh]) expect(await withNode(previous, path, answers)).toEqual(before);
}, 60_000);
