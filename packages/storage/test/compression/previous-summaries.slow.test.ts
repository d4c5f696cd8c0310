// Release d24c9eb and this one read some lines differently. This one may not trust the earlier block summaries.
import { type Client, createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { loadRelease, type Release } from '@mendlog/test-support/releases';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { expect, test } from 'vitest';

const previous = await loadRelease('d24c9eb');
const today: Release = { createClient, createNode };

/** Lines that d24c9eb reads differently. Each has a partition, so that its block's summary describes nothing else. */
const LINES = {
  pair: '{"actor":"bob","message":"searched for tenant=acme"}',
  object: JSON.stringify({ log: '{"tenant":"acme","level":"error"}' }),
  header: '{"message":"2020-01-01T00:00:00Z ERROR payment failed"}',
  request: '{"level":30,"time":1798466462000,"msg":"GET /cart 500 12 ms"}',
  envelope: '{"log":"2020-01-01T00:00:00Z ERROR tenant=acme","stream":"stdout"}',
};
const COPIES = 1500;
const FILTERS = ['*', 'acme', 'tenant:=acme', 'NOT tenant:*', '_level:error', 'status:5xx'];
const RANGES = [{}, { toTimeMs: Date.parse('2021-01-01') }, { fromTimeMs: Date.parse('2021-01-01') }];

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
  const stats = 'stats by (_partition, _level, tenant, path) count()';
  for (const filter of FILTERS)
    for (const range of RANGES)
      found.push({ filter, range, rows: (await client.query('*', `${filter} | ${stats}`, range)).rows });
  return found;
}

test('summaries: blocks of d24c9eb give the answers of new ones, also to an erasure', async () => {
  using old = temporaryFolder();
  using fresh = temporaryFolder();
  await withNode(previous, old.path, write);
  await withNode(today, fresh.path, write);
  const now = await withNode(today, fresh.path, answers);
  expect(now).not.toEqual(await withNode(previous, old.path, answers));
  await withNode(today, old.path, async (client) => {
    expect((await client.erase('*', 'tenant:=acme', { dryRun: true })).erased).toBe(COPIES);
    expect(await answers(client)).toEqual(now);
    await client.partition('pair').update({ logFormat: { textFields: 'on' } });
    expect((await client.erase('pair', 'tenant:=acme', { dryRun: true })).erased).toBe(COPIES);
  });
}, 60_000);
