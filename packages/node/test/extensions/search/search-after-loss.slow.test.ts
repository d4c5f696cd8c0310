// Searches that meet records of which no replica has an intact copy.

import { MendlogError } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { lineOf } from '@mendlog/test-support/log-lines';
import { counters } from '@mendlog/test-support/records';
import { SEED } from '@mendlog/test-support/seed';
import { loseSegments, segmentPaths } from '@mendlog/test-support/spoil-frame';
import { expect, test } from 'vitest';
import { silentLog } from '../../../src/common/log.ts';
import { patternsWithout } from '../../../src/extensions/search/explain-loss.ts';

const PATIENCE = { timeout: 30_000 };
const ALL = { consistency: 'ALL' } as const;
const COUNT = '/t.m.o|/ | stats count() as n';

async function afterLoss(nodes: number, factor: number, names: Record<'lost' | 'intact', string[]>) {
  const cluster = await BareCluster.start(nodes, { replicationFactor: factor, log: silentLog });
  const append = (name: string, records: number) =>
    cluster.withClient((client) => client.partition(name).appendAll(counters(1, records).map(lineOf), ALL));
  for (const name of names.lost) await append(name, 1000);
  await cluster.stopAll();
  for (const dataDir of cluster.ids.map((id) => cluster.dataDirOf(id)))
    if (segmentPaths(dataDir).length > 0) loseSegments(dataDir);
  await cluster.startAll();
  await cluster.allSeen();
  for (const name of names.intact) await append(name, 10);
  const reported = async () => {
    const reports = cluster.ids.map((id) => cluster.metric(id, 'mendlog_lost_records'));
    return (await Promise.all(reports)).reduce((sum, records) => sum + records);
  };
  await expect.poll(reported, PATIENCE).toBe(factor * 1000 * names.lost.length);
  return cluster;
}

async function errorOf(search: Promise<unknown>): Promise<MendlogError> {
  const error = await search.catch((thrown: unknown) => thrown);
  return error instanceof MendlogError ? error : expect.unreachable('the search has not failed');
}

test.each([
  { nodes: 1, factor: 1 },
  { nodes: 3, factor: 1 },
  { nodes: 3, factor: 3 },
])(
  'search after a loss: names the partition and the loss, and the others can be searched (nodes=$nodes, factor=$factor)',
  async ({ nodes, factor }) => {
    await using cluster = await afterLoss(nodes, factor, { lost: ['orders'], intact: ['api', 'web'] });
    const client = cluster.client('n1');
    for (const isAcknowledged of [false, true]) {
      const [{ id = '' } = {}] = (await client.cluster.losses()).losses;
      // Each node coordinates, whether or not it is a replica.
      for (const node of cluster.ids)
        for (const path of ['query?q=request', 'search?q=request'])
          for (const level of ['ONE', 'QUORUM', 'ALL']) {
            const response = await fetch(
              `${cluster.urlOf(node)}/api/${path}&partition=*&consistency=${level}`,
            );
            expect(await response.json()).toMatchObject({
              code: 'READ_TIMEOUT',
              detail:
                `partition orders cannot be searched: it has lost records, of which no replica has an intact copy (loss ${id}); ` +
                `search the other partitions, or see mendlog losses${isAcknowledged ? ' --all' : ''}`,
            });
          }
      expect((await errorOf(client.query('*', COUNT))).details).toMatchObject({
        partitionId: 'orders',
        lossId: id,
        lostPartitions: ['orders'],
        otherPartitions: ['api', 'web'],
      });
      await client.cluster.acknowledgeLoss(id);
    }
    expect((await client.query(['api', 'web'], COUNT)).rows).toEqual([{ n: 20 }]);
    expect((await errorOf(client.query('orders', COUNT))).message).not.toContain('other partitions');
  },
);

test('search after a loss: a tenant learns of all its lost partitions, under its own names, and of no others', async () => {
  await using cluster = await afterLoss(1, 1, {
    lost: ['ann.a', 'ann.b', 'bob.secret'],
    intact: ['ann.c', 'bob.hidden'],
  });
  const { token } = await cluster.client('n1').createToken('ann', { read: ['*'], prefix: 'ann.' });
  const ann = cluster.client('n1', { token });
  for (const search of [() => ann.query('*', COUNT), () => ann.search('*', 'request').next()]) {
    const error = await errorOf(search());
    expect(error.details).toMatchObject({ lostPartitions: ['a', 'b'], otherPartitions: ['c'] });
    expect(error.message).toMatch(
      /partition [ab] cannot be searched.+records of partition [ab] are lost too/,
    );
    expect(JSON.stringify(error)).not.toMatch(/ann\.|bob\./);
  }
});

test('search after a loss: the patterns for the other partitions match exactly those', () => {
  const random = new Seeded(SEED);
  const word = (lengthMax: number) =>
    Array.from({ length: random.between(1, lengthMax) }, () => random.of([...'abc'])).join('');
  const matches = (patterns: readonly string[], name: string) =>
    patterns.some((one) => (one.endsWith('*') ? name.startsWith(one.slice(0, -1)) : one === name));
  for (let round = 0; round < 300; round++) {
    const all = [...new Set(counters(1, 300).map(() => word(6)))];
    const patterns = [`${word(3).slice(1)}*`, `${word(2)}*`, word(4)];
    const names = all.filter((name) => matches(patterns, name));
    const excluded = names.filter((_, i) => i === 0 || random.percent(3));
    const others = patternsWithout(patterns, { names, excluded });
    expect(all.filter((name) => matches(others, name))).toEqual(
      names.filter((name) => !excluded.includes(name)),
    );
  }
  const many = counters(1, 20_000).map((i) => `tenant-${i}`);
  expect(patternsWithout(['*'], { names: many, excluded: ['tenant-777'] }).length).toBeLessThan(50);
});
