// The times at which a partition's replicas were last verified to be equal, on real nodes: when they advance, stand
// still and start over.
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually } from '@mendlog/test-support/eventually';
import { frame, groupOf } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';
import { steadyWrites } from '../../support/steady-writes.ts';

const BACKGROUND = { reconciliation: { intervalMs: 3_600_000 }, scrub: { pauseMs: 500 } };
const ALL = { consistency: 'ALL' } as const;
const TIMEOUT_MS = 120_000;

async function timesOf(cluster: BareCluster, name: string) {
  const { partitions } = await cluster.node('n1').service.proof({ within: name });
  const [{ verifiedAt = null, scrubbedAt = null } = {}] = partitions;
  return { verified: new Date(verifiedAt ?? 0).getTime(), scrubbed: new Date(scrubbedAt ?? 0).getTime() };
}

function provenAfter(cluster: BareCluster, name: string, timeMs: number) {
  return eventually(
    `${name} to be verified and scrubbed`,
    () => timesOf(cluster, name),
    ({ verified, scrubbed }) => verified > timeMs && scrubbed > timeMs,
    40_000,
  );
}

test.concurrent(
  'proof: advances for idle and busy partitions (n=4, 3 replicas)',
  async () => {
    await using cluster = await BareCluster.start(4, BACKGROUND);
    const client = cluster.client('n1');
    await client.partition('idle').append('x');
    await client.createPartition('empty');
    await using _writes = steadyWrites(client);
    await provenAfter(cluster, 'idle', 0);
    const nowMs = Date.now();
    for (const name of ['idle', 'empty', 'busy', 'trimmed']) await provenAfter(cluster, name, nowMs);
  },
  TIMEOUT_MS,
);

test.concurrent(
  'proof: stands still while any replica has an extra record',
  async () => {
    await using cluster = await BareCluster.start(3, BACKGROUND);
    for (const name of ['equal', ...cluster.ids]) await cluster.client('n1').partition(name).append('x', ALL);
    for (const name of ['equal', ...cluster.ids]) await provenAfter(cluster, name, 0);
    await Promise.all(cluster.services.map((service) => service.setPaused(true)));
    for (const id of cluster.ids) await cluster.storeOnlyOn(id, [groupOf(id, [frame(500)])]);
    const divergedMs = Date.now();
    await provenAfter(cluster, 'equal', divergedMs + 2000);
    for (const name of cluster.ids)
      expect((await timesOf(cluster, name)).verified).toBeLessThanOrEqual(divergedMs);
    await Promise.all(cluster.services.map((service) => service.setPaused(false)));
    for (const name of cluster.ids) await provenAfter(cluster, name, divergedMs);
  },
  TIMEOUT_MS,
);

test.concurrent(
  'proof: survives a restart, and ages while a replica is down',
  async () => {
    await using cluster = await BareCluster.start(3, BACKGROUND);
    await cluster.client('n1').partition('orders').append('x', ALL);
    await provenAfter(cluster, 'orders', (await provenAfter(cluster, 'orders', 0)).verified + 2500);
    await cluster.stopAll();
    const stoppedMs = Date.now();
    await cluster.startAll({}, ['n1', 'n2']);
    await eventually(
      'both ages to grow',
      async () => [
        ...(await cluster.node('n1').service.metrics()).matchAll(/^mendlog_oldest_\w+_age_seconds\S* (.*)/gm),
      ],
      (samples) => samples.filter(([, seconds]) => Number(seconds) > 10).length === 2,
      40_000,
    );
    for (const timeMs of Object.values(await timesOf(cluster, 'orders'))) {
      expect(timeMs).toBeGreaterThan(0);
      expect(timeMs).toBeLessThanOrEqual(stoppedMs);
    }
  },
  TIMEOUT_MS,
);

test.concurrent(
  'proof: a partition that is dropped and written again starts over (n=1)',
  async () => {
    await using cluster = await BareCluster.start(1, { scrub: BACKGROUND.scrub });
    const partition = cluster.client('n1').partition('orders');
    await partition.append('x');
    await provenAfter(cluster, 'orders', 0);
    await partition.drop();
    await partition.append('y');
    expect(await timesOf(cluster, 'orders')).toEqual({ verified: 0, scrubbed: 0 });
    await partition.drop();
    expect(await cluster.node('n1').service.proof()).toMatchObject({ total: 0, oldestVerifiedAt: null });
  },
  TIMEOUT_MS,
);

test('proof: a result that arrives late keeps the time of its comparison', async () => {
  await using cluster = await BareCluster.start(3);
  await cluster.client('n1').partition('late').append('x', ALL);
  const sentAtMs = Date.now() - 60_000;
  const result = { partitions: ['late'], isEqual: true, ageMs: 500, sentAtMs };
  for (const id of cluster.ids) await cluster.ask(id, (call) => call.peer.verified.mutate(result));
  expect((await timesOf(cluster, 'late')).verified).toBe(sentAtMs - 500);
});
