// Blocks and stores of which no replica has an intact copy.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, textCodec } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { countOf } from '@mendlog/test-support/count';
import { lineFrame } from '@mendlog/test-support/log-lines';
import { counters, groupOf } from '@mendlog/test-support/records';
import { describe, expect, test } from 'vitest';

const DAY_MS = 86_400_000;
/** The last lost records share a digest row with the first intact ones. */
const LOST = 1100;
const KEPT = 20;
const PATIENCE = { timeout: 20_000 };

const linesAt = (timeMs: number, from: number, to: number) =>
  groupOf(
    'app',
    counters(from, to).map((n) =>
      lineFrame(n, { timeMs, value: Buffer.from(JSON.stringify({ time: timeMs, msg: `request ${n}` })) }),
    ),
  );

async function withLostBlock(nodes: number, options = {}): Promise<BareCluster> {
  const cluster = await BareCluster.start(nodes, { retention: { intervalMs: 200 }, ...options });
  const [old, recent] = [
    linesAt(Date.now() - 7 * DAY_MS, 1, LOST),
    linesAt(Date.now(), LOST + 1, LOST + KEPT),
  ];
  for (const id of cluster.ids) await cluster.storeOnlyOn(id, [old]);
  await cluster.stopAll();
  for (const id of cluster.ids) rmSync(join(cluster.dataDirOf(id), 'log/0000000001.segment'));
  await cluster.startAll();
  await cluster.allSeen();
  for (const id of cluster.ids) await cluster.storeOnlyOn(id, [recent]);
  return cluster;
}

async function lengthOf(records: AsyncIterable<unknown>): Promise<number> {
  let count = 0;
  for await (const _ of records) count++;
  return count;
}

const healthOf = (cluster: BareCluster) => cluster.node('n1').service.health();
const appOf = (client: Client) => client.partition('app', { codec: textCodec });

describe.each([1, 3])('on %i nodes', (nodes) => {
  test.each([{}, { compression: 'none' }])(
    'lost block: fails only the reads that may need its records, with %j',
    async (options) => {
      await using cluster = await withLostBlock(nodes, options);
      const client = cluster.client('n1');
      const today = { fromTimeMs: Date.now() - DAY_MS };
      const expectToday = async () => {
        expect((await client.query('app', '* | stats count() as n', today)).rows).toEqual([{ n: KEPT }]);
        expect(await countOf(client, 'app', '', today)).toBe(KEPT);
        expect(await lengthOf(client.search('app', 'request', today))).toBe(KEPT);
        expect(await lengthOf(appOf(client).scan(today))).toBe(KEPT);
      };
      await expectToday();
      await expect(countOf(client, 'app', 'request')).rejects.toMatchObject({ code: 'READ_TIMEOUT' });
      await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ status: 'DEGRADED' });
      await expectToday();
    },
    60_000,
  );

  test.each([
    ['maxAgeMs', (client: Client) => appOf(client).update({ retention: { maxAgeMs: DAY_MS } })],
    ['maxRecords', (client: Client) => appOf(client).update({ retention: { maxRecords: KEPT } })],
    [
      'maxBytes',
      (client: Client) =>
        appOf(client).update({
          retention: { maxBytes: linesAt(Date.now(), LOST + 1, LOST + KEPT).bytes.length + 10 },
        }),
    ],
    ['a rule', (client: Client) => client.retention.set('app*', { maxAgeMs: DAY_MS })],
  ])(
    'lost block: expires by %s, and takes no intact record with it',
    async (limit, setLimit) => {
      await using cluster = await withLostBlock(nodes);
      const client = cluster.client('n1');
      await expect(lengthOf(appOf(client).scan())).rejects.toMatchObject({ code: 'READ_TIMEOUT' });
      await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ status: 'DEGRADED' });
      await setLimit(client);
      // Lost records count as empty, so it takes an intact one to exceed a size.
      const more = [linesAt(Date.now(), LOST + KEPT + 1, LOST + KEPT + 1)];
      if (limit === 'maxBytes') for (const id of cluster.ids) await cluster.storeOnlyOn(id, more);
      await expect.poll(() => appOf(client).details(), PATIENCE).toMatchObject({ records: KEPT });
      await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ status: 'UP' });
      expect(await lengthOf(appOf(client).scan())).toBe(KEPT);
    },
    60_000,
  );

  test('lost store: health names it across restarts, until it is removed', async () => {
    await using cluster = await BareCluster.start(nodes);
    await appOf(cluster.client('n1')).append('line');
    await cluster.stopAll();
    for (const id of cluster.ids) rmSync(join(cluster.dataDirOf(id), 'log/data.mdb'));
    await cluster.startAll();
    await cluster.stopAll();
    await cluster.startAll();
    await cluster.allSeen();
    expect(await healthOf(cluster)).toMatchObject({
      status: 'DEGRADED',
      losses: [
        {
          cause: 'damaged store',
          setAside: expect.arrayContaining(cluster.ids.map((node) => ({ node, path: 'set-aside/store-1' }))),
        },
      ],
    });
    for (const id of cluster.ids)
      rmSync(join(cluster.dataDirOf(id), 'set-aside/store-1'), { recursive: true });
    expect(await healthOf(cluster)).toMatchObject({ status: 'UP' });
  });
});

test('lost block: a replica that was filled after the loss answers for other times too', async () => {
  await using cluster = await withLostBlock(3);
  await expect(lengthOf(appOf(cluster.client('n1')).scan({ consistency: 'ALL' }))).rejects.toThrow();
  await cluster.restartEmpty('n3');
  await expect.poll(() => cluster.recordsOn('n3'), PATIENCE).toBe(LOST + KEPT);
  const client = cluster.client('n3');
  const countSince = (days: number, consistency: 'ONE' | 'ALL') =>
    countOf(client, 'app', '', { fromTimeMs: Date.now() - days * DAY_MS, consistency });
  await expect.poll(() => countSince(1, 'ALL'), PATIENCE).toBe(KEPT);
  await cluster.stop('n1');
  await cluster.stop('n2');
  await expect.poll(() => countSince(1, 'ONE'), PATIENCE).toBe(KEPT);
  await expect(countSince(8, 'ONE')).rejects.toMatchObject({ code: 'READ_TIMEOUT' });
}, 60_000);

test('lost store: needs no operator if the other replicas have its records', async () => {
  await using cluster = await BareCluster.start();
  await appOf(cluster.client('n1')).append('line', { consistency: 'ALL' });
  await cluster.stop('n1');
  rmSync(join(cluster.dataDirOf('n1'), 'log/data.mdb'));
  await cluster.start('n1');
  await expect.poll(() => healthOf(cluster), PATIENCE).toMatchObject({ status: 'UP' });
  expect(await cluster.recordsOn('n1')).toBe(1);
});
