// Compressed records on three real nodes: search, repair of a corrupt block, and the refill of an empty node.

import { type Client, type SearchOptions, textCodec } from '@mendlog/client';
import { loadKernel } from '@mendlog/merkle';
import { clusterSecret } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { allValues } from '@mendlog/test-support/collect';
import { countOf } from '@mendlog/test-support/count';
import { eventually } from '@mendlog/test-support/eventually';
import { keyedLineFrame, lineFrame, lineOf, requestOf, START_MS } from '@mendlog/test-support/log-lines';
import { counters, groupOf, version } from '@mendlog/test-support/records';
import { spoilBlock } from '@mendlog/test-support/spoil-frame';
import { expect, test } from 'vitest';
import { LmdbStore } from '../../src/index.ts';

const LINES = 4500;
/** The lines end in the second span of the digest tree, and fill the end of the first. */
const FIRST = 60_000;
const numbers = counters(FIRST, FIRST + LINES - 1);
const errors = numbers.filter((n) => n % 150 === 0).reverse();

async function compressedCluster(): Promise<BareCluster> {
  const cluster = await BareCluster.start();
  // Each stop ends a block.
  for (const [i, some] of [numbers.slice(0, 1000), numbers.slice(1000)].entries()) {
    if (i > 0) await cluster.startAll();
    await Promise.all(
      cluster.ids.map((id) => cluster.storeOnlyOn(id, [groupOf('app', some.map(keyedLineFrame))])),
    );
    await cluster.stopAll();
  }
  return cluster;
}

const spoil = (cluster: BareCluster, id: string) => spoilBlock(cluster.dataDirOf(id));

async function found(client: Client, query: string, options: SearchOptions = {}): Promise<number[]> {
  const ids: number[] = [];
  for await (const { id } of client.search('app', query, options)) ids.push(id);
  return ids;
}

async function expectAllLines(cluster: BareCluster): Promise<void> {
  await cluster.withClient(async (client) => {
    const lines = await allValues(client.partition('app', { codec: textCodec }).scan({ consistency: 'ALL' }));
    expect(lines.join()).toBe(numbers.map(lineOf).join());
  });
}

async function bytesFiltered(cluster: BareCluster): Promise<number> {
  const text = (await Promise.all(cluster.services.map((service) => service.metrics()))).join('');
  return [...text.matchAll(/^mendlog_search_bytes_total\S* (\d+)/gm)].reduce(
    (sum, [, n]) => sum + Number(n),
    0,
  );
}

test('compressed search: finds all matches, including late records, and reads few bytes for a rare word', async () => {
  await using cluster = await compressedCluster();
  await cluster.startAll();
  await cluster.withClient(async (client) => {
    expect(await found(client, 'timeout')).toEqual(errors);
    expect(await bytesFiltered(cluster)).toBeLessThan(0.2 * LINES * keyedLineFrame(FIRST).length);
    expect(await found(client, requestOf(61_234))).toEqual([61_234]);
    expect(await found(client, '', { limit: 2500 })).toEqual(numbers.slice(-2500).reverse());
    const window = { fromTimeMs: START_MS + 10 * 61_990, toTimeMs: START_MS + 10 * 62_010 };
    expect(await found(client, '', window)).toEqual(counters(61_990, 62_010).reverse());
    expect(await countOf(client, 'app', '-timeout')).toBe(LINES - errors.length);

    const late = lineFrame(61_000, { version: version(61_000, 2), value: Buffer.from('a late timeout') });
    await cluster.storeOnlyOn('n2', [groupOf('app', [late])]);
    expect(await found(client, 'timeout', { consistency: 'ALL' })).toEqual([...errors, 61_000]);
  });
});

test('corrupt block: searches and reads stay complete, and the replica is repaired', async () => {
  await using cluster = await compressedCluster();
  spoil(cluster, 'n1');
  await cluster.startAll();
  await cluster.withClient(async (client) => {
    expect(await countOf(client, 'app', '', { consistency: 'ALL' })).toBe(LINES);
  });
  await expectAllLines(cluster);
  await cluster.converged();
  await cluster.stopAll();
  const secret = clusterSecret(undefined, '127.0.0.1');
  const store = LmdbStore.open({
    dataDir: cluster.dataDirOf('n1'),
    nodeId: 'n1',
    kernel: loadKernel(),
    secret,
  });
  expect(await store.verify().finally(() => store.close())).toMatchObject({ records: LINES, findings: [] });
});

test.for([
  { corrupt: ['n1'], lost: false },
  { corrupt: ['n1', 'n2'], lost: true },
])('corrupt block: an empty node is refilled (corrupt=$corrupt)', async ({ corrupt, lost }) => {
  await using cluster = await compressedCluster();
  for (const id of corrupt) spoil(cluster, id);
  cluster.wipe('n3');
  await cluster.startAll({ reconciliation: { intervalMs: 500 } });
  // Partitions recover one by one, so only a read of this one shows that n3 counts for it.
  const firstOnAll = () =>
    cluster.withClient(async (client) => {
      for await (const { value } of client
        .partition('app', { codec: textCodec })
        .scan({ consistency: 'ALL', limit: 1 }))
        return value;
      return undefined;
    });
  await eventually('the refill', firstOnAll, (line) => line === lineOf(FIRST), 40_000);
  await cluster.converged();
  if (!lost) return await expectAllLines(cluster);
  await cluster.withClient(async (client) => {
    await eventually(
      'the loss',
      () => client.health(),
      ({ losses }) => losses?.[0]?.nodes.length === 3,
      40_000,
    );
    await expect(found(client, '', { limit: LINES })).rejects.toThrow(
      'app cannot be searched: it has lost records',
    );
    // A regular expression without a field needs every column.
    await expect(countOf(client, 'app', '/t.m.o/')).rejects.toThrow(
      'app cannot be searched: it has lost records',
    );
  });
  expect(await firstOnAll()).toBe(lineOf(FIRST));
});
