// Search where the coordinator holds no replica, and where a node stops in the middle of a call.

import { createClient } from '@mendlog/client';
import { LIMITS, preferenceList } from '@mendlog/core';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { countOf } from '@mendlog/test-support/count';
import { soon } from '@mendlog/test-support/eventually';
import { frame, groupOf } from '@mendlog/test-support/records';
import { afterAll, beforeAll, expect, test } from 'vitest';

let cluster: BareCluster;
beforeAll(async () => {
  cluster = await BareCluster.start(4, { shutdown: { timeoutMs: 1 } });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const metrics = async () => (await Promise.all(cluster.services.map((one) => one.metrics()))).join('');

test('search: every node can search partitions stored on other nodes, which do the filtering', async () => {
  const names = Array.from({ length: 20 }, (_, i) => `spread-${i}`);
  await cluster.withClient((client) =>
    Promise.all(names.map((name) => client.partition(name).append({ name }, { consistency: 'ALL' }))),
  );
  for (const id of cluster.ids) {
    const input = { partition: 'spread-*', q: 'name:spread' };
    const { records } = await cluster.ask(id, ({ search }) => search.records.query(input));
    expect(records.map(({ partitionId }) => partitionId).sort()).toEqual(names.toSorted());
    const q = `${input.q} | stats by (name) count() n`;
    const { rows } = await cluster.ask(id, ({ search }) => search.rows.query({ ...input, q }));
    expect(rows).toEqual(names.toSorted().map((name) => ({ name, n: 1 })));
  }
  expect(await metrics()).not.toMatch(/^mendlog_search_bytes_total\{source="merged".* [1-9]/m);
});

test('search: a pattern that matches too many partitions is refused', async () => {
  const { searchPartitionsMax } = LIMITS;
  Object.assign(LIMITS, { searchPartitionsMax: 19 });
  const counting = cluster.withClient((client) => countOf(client, 'spread-*', ''));
  await expect(counting.finally(() => Object.assign(LIMITS, { searchPartitionsMax }))).rejects.toMatchObject({
    code: 'TOO_LARGE',
  });
});

test("stats: completes despite exceeding the client's timeout and losing its coordinator", async () => {
  const { primaries: replicas } = preferenceList('long', cluster.ids, 3);
  // One record per segment, each of which takes a turn of the event loop.
  const group = groupOf(
    'long',
    Array.from({ length: 4000 }, (_, i) => frame(1 + i * 250, 'slow')),
  );
  await Promise.all(replicas.map((id) => cluster.storeOnlyOn(id, [group])));
  await using client = createClient({ nodes: Object.values(cluster.urls), timeoutMs: 300 });
  const counts = Promise.all(Array.from({ length: 4 }, () => countOf(client, 'long', 'slow')));
  const [coordinator = ''] = replicas;
  await soon(
    'the counts to start',
    () => cluster.node(coordinator).service.metrics(),
    (text) => /^mendlog_calls\{.* 4$/m.test(text),
  );
  await cluster.stop(coordinator);
  expect(await counts).toEqual([4000, 4000, 4000, 4000]);
});
