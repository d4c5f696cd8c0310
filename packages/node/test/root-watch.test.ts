// Losses of which no hint tells are repaired without the schedule, which is an hour away here.
import { cpSync, renameSync, rmSync } from 'node:fs';
import { createClient } from '@mendlog/client';
import { expect, test } from 'vitest';
import { RootWatch, type RootWatchOptions } from '../src/anti-entropy/root-watch.js';
import type { ToldRoots } from '../src/membership/greeting.js';
import { Placement } from '../src/membership/placement.js';
import { PartitionLedger } from '../src/replica/partition-ledger.js';
import { eventually } from './eventually.js';
import { frame, groupOf } from './records.js';
import { TestCluster } from './test-cluster.js';
import { TestStore } from './test-store.js';

const HOURLY = { reconciliation: { intervalMs: 3_600_000 } };
const ALL = { consistency: 'ALL' } as const;

async function jobsOf(cluster: TestCluster): Promise<string[]> {
  const lists = await Promise.all(cluster.services.map((service) => service.jobs({ limit: 100 })));
  const jobs = lists.flatMap(({ jobs }) => jobs.map(({ partitionId, reason }) => `${reason} ${partitionId}`));
  return [...new Set(jobs)].sort();
}

test.concurrent('root watch: a replica whose disk has gone back in time gets what it has lost (SPEC I2)', async () => {
  await using cluster = await TestCluster.start(3, HOURLY);
  const append = async (...names: string[]) => {
    await using client = createClient({ nodes: Object.values(cluster.urls) });
    for (const name of names) await client.partition(name).append('x', ALL);
  };
  const folder = cluster.dataDirOf('n3');
  await append('kept', 'shortened');
  await cluster.stop('n3');
  cpSync(folder, `${folder}-before`, { recursive: true });
  await cluster.start('n3');
  await cluster.allSeen();
  await append('shortened', 'gone');
  await cluster.stop('n3');
  rmSync(folder, { recursive: true });
  renameSync(`${folder}-before`, folder);
  await cluster.start('n3');
  await cluster.converged();
  expect(await jobsOf(cluster)).toEqual(['divergence gone', 'divergence shortened']);
});

test.concurrent('root watch: a loss in a partition that never rests is found (SPEC I2)', async () => {
  await using cluster = await TestCluster.start(3, HOURLY);
  await using client = createClient({ nodes: Object.values(cluster.urls) });
  for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, [groupOf('holed', [frame(1, 'lost')])]);
  await eventually(
    { for: 'the record on n3', deadlineMs: 40_000 },
    async () => {
      for (const name of ['holed', 'sound']) await client.partition(name).append('x', ALL);
      return await cluster.node('n3').service.read('holed', [{ counter: 1 }], 'ONE');
    },
    ([found]) => found?.frames.length === 1,
  );
  expect(await jobsOf(cluster)).toEqual(['divergence holed']);
});

test('root watch: the schedule may leave out only a peer with the same sum, where nothing is being written', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  const watchOf = () => {
    let hear = (_nodeId: string, _heartbeat: { roots: ToldRoots | undefined }) => {};
    const onHeartbeat = (listener: typeof hear) => {
      hear = listener;
    };
    const parts = {
      store,
      ledger: new PartitionLedger(store),
      placement: new Placement(['n1', 'n2'], 2),
      peers: { self: 'n1', onHeartbeat },
      isHealing: () => false,
    };
    const watch = new RootWatch(parts as unknown as RootWatchOptions);
    void watch.close();
    return (roots: ToldRoots | undefined) => {
      hear('n2', { roots });
      return watch.isEqualTo('n2');
    };
  };
  const same = { sum: 0, isQuiet: true, isHealing: false };
  expect([same, undefined, { ...same, sum: 1 }, { ...same, isQuiet: false }].map(watchOf())).toEqual([
    true,
    false,
    false,
    false,
  ]);
  await store.apply([groupOf('p', [frame(1)])], []);
  expect(watchOf()(same)).toBe(false);
});
