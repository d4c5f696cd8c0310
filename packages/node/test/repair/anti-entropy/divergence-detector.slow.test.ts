import { createClient } from '@mendlog/client';
import { createNode } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually, soon } from '@mendlog/test-support/eventually';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { expect, test } from 'vitest';

const HOURLY = { reconciliation: { intervalMs: 3_600_000 } };
const ALL = { consistency: 'ALL' } as const;

async function jobsOf(cluster: BareCluster): Promise<string[]> {
  const lists = await Promise.all(cluster.services.map((service) => service.jobs({ limit: 100 })));
  const jobs = lists.flatMap(({ jobs }) => jobs.map(({ partitionId, reason }) => `${reason} ${partitionId}`));
  return [...new Set(jobs)].sort();
}

test.concurrent('divergence: extra records, lost records and a missed trim are detected on any replica of an idle partition', async () => {
  await using cluster = await BareCluster.start(3, HOURLY);
  for (const id of cluster.ids) {
    const names = [
      'equal',
      `only-${id}`,
      ...cluster.ids.filter((other) => other !== id).map((other) => `not-${other}`),
      'trimmed',
    ];
    await cluster.storeOnlyOn(
      id,
      names.map((name) => groupOf(name, [frame(1), frame(2)])),
    );
  }
  await cluster.ask('n2', ({ peer }) => peer.trim.mutate({ partition: 'trimmed', counter: 1 }));
  await cluster.converged();
  expect(await jobsOf(cluster)).toEqual(
    expect.arrayContaining(['divergence not-n1', 'divergence only-n3', 'divergence trimmed']),
  );
  await soon(
    'everything to be verified',
    () => cluster.metric('n1', 'mendlog_unverified_age_seconds'),
    (seconds) => seconds === 0,
  );
  await cluster.stop('n3');
  await soon(
    'the age to grow',
    () => cluster.metric('n1', 'mendlog_unverified_age_seconds'),
    (seconds) => seconds > 0.5,
  );
});

test.concurrent('divergence: a loss is found under overwrites and trims, while hints wait for another node', async () => {
  await using cluster = await BareCluster.start(3, HOURLY);
  await cluster.stop('n3');
  await using client = createClient({ nodes: [cluster.urlOf('n1')] });
  await cluster.storeOnlyOn('n1', [groupOf('holed', [frame(10_000, 'lost')])]);
  let round = 0;
  await eventually(
    'the record on n2',
    async () => {
      round++;
      for (const partition of ['holed', 'sound'].map((name) => client.partition(name))) {
        await Promise.all(counters(1, 8).map((i) => partition.put(`k${i % 3}`, round)));
        if (round % 10 === 0) await partition.trim(round);
      }
      return await cluster.node('n2').service.read('holed', [{ counter: 10_000 }], 'ONE');
    },
    ([found]) => found?.frames.length === 1,
    40_000,
  );
  expect(await jobsOf(cluster)).toEqual(['divergence holed']);
});

test.concurrent('divergence: data loss is detected in a partition under continuous writes', async () => {
  await using cluster = await BareCluster.start(3, HOURLY);
  await using client = createClient({ nodes: Object.values(cluster.urls) });
  for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, [groupOf('holed', [frame(1, 'lost')])]);
  await eventually(
    'the record on n3',
    async () => {
      for (const name of ['holed', 'sound']) await client.partition(name).append('x', ALL);
      return await cluster.node('n3').service.read('holed', [{ counter: 1 }], 'ONE');
    },
    ([found]) => found?.frames.length === 1,
    40_000,
  );
  expect(await jobsOf(cluster)).toEqual(['divergence holed']);
});

test('divergence: after a restart, a node and those of the previous release find what only one of them has', async () => {
  const earlier = await loadRelease(PREVIOUS_RELEASE);
  await using cluster = await BareCluster.start(3, {}, (options) =>
    options.id === 'n2' ? createNode(options) : earlier.createNode(options),
  );
  for (const id of cluster.ids)
    await cluster.storeOnlyOn(id, [groupOf('equal', [frame(1)]), groupOf(`only-${id}`, [frame(1)])]);
  await cluster.stopAll();
  await cluster.startAll(HOURLY);
  await cluster.converged();
  expect(await jobsOf(cluster)).toEqual(cluster.ids.map((id) => `divergence only-${id}`));
});
