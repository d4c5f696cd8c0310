// Hints and anti-entropy jobs when things go wrong: expiry, failed attempts, restarts, schedule, priorities.
import { encodePacked, LIMITS, preferenceList } from '@mendlog/core';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { createNode, type Jobs, type Service } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { eventually, soon } from '@mendlog/test-support/eventually';
import { counters, draftsOf, frame, groupOf } from '@mendlog/test-support/records';
import { describe, expect, test } from 'vitest';
import { memoryStoreOptions } from '../../support/memory-store-options.ts';

type Job = Jobs['jobs'][number];

/** A partition whose first replica is this node, which coordinates and runs its jobs while all are up. */
function partitionOf(id: string, prefix = 'orders'): string {
  for (let i = 0; ; i++) {
    const name = `${prefix}-${i}`;
    if (preferenceList(name, ['n1', 'n2', 'n3'], 3).primaries[0] === id) return name;
  }
}

async function append(service: Service, partition: string): Promise<void> {
  const [outcome] = await service.write([draftsOf(partition, [Buffer.from('x')])], { level: 'ONE' });
  if (outcome?.ok !== true) throw new Error(`not acknowledged: ${JSON.stringify(outcome)}`);
}

async function jobsOf(service: Service, holds: (jobs: Job[]) => boolean): Promise<Job[]> {
  return await eventually('the jobs', async () => (await service.jobs({ limit: 100 })).jobs, holds, 30_000);
}

const statsOf = async (cluster: BareCluster, id: string) => await cluster.node(id).service.hintStats();

describe('hints', () => {
  test('hints: an expired hint creates a repair job that waits for the target and delivers the record', async () => {
    await using cluster = await BareCluster.start(3, { hints: { expiryMs: 200 } });
    const partition = partitionOf('n1');
    await cluster.stop('n3');
    await append(cluster.node('n1').service, partition);
    const stats = await soon(
      'the hint to expire',
      () => statsOf(cluster, 'n1'),
      ({ expired }) => expired === 1,
    );
    expect(stats).toMatchObject({ pending: 0, stored: 1, replayed: 0, failed: 0, oldestAgeMs: null });
    // n2 is compared meanwhile; only what is left waits.
    const [job] = await jobsOf(
      cluster.node('n1').service,
      ([first]) => first?.waitingFor === 'n3 to be alive',
    );
    expect(job).toMatchObject({ reason: 'hint-lost', status: 'PENDING', attempts: 0 });
    // What expires later is the same job's, however long it waits.
    await append(cluster.node('n1').service, partition);
    await soon(
      'the second hint to expire',
      () => statsOf(cluster, 'n1'),
      ({ expired }) => expired === 2,
    );
    const [only, ...more] = await jobsOf(
      cluster.node('n1').service,
      ([first]) => first?.waitingFor === 'n3 to be alive',
    );
    expect({ id: only?.id, more }).toEqual({ id: job?.id, more: [] });
    await cluster.start('n3');
    const [done] = await jobsOf(cluster.node('n1').service, (jobs) => jobs[0]?.status === 'COMPLETED');
    expect(done?.recordsRepaired).toBeGreaterThanOrEqual(1);
    await cluster.converged();
  });

  test('hints: a batch that a live target refuses is tried three times, then its partition is repaired by a job', async () => {
    await using cluster = await BareCluster.start(3, { hints: { backoffMs: 20, attemptsMax: 3 } });
    const partition = partitionOf('n1');
    // So far ahead of what n2 and n3 have seen that they refuse whatever n1 adds.
    await cluster.storeOnlyOn('n1', [groupOf(partition, [frame(LIMITS.counterJumpMax)])]);
    await append(cluster.node('n1').service, partition);
    const stats = await soon(
      'the hints to fail',
      () => statsOf(cluster, 'n1'),
      ({ failed }) => failed === 2,
    );
    expect(stats).toMatchObject({ pending: 0, stored: 2, replayed: 0, expired: 0 });
    const [job] = await jobsOf(cluster.node('n1').service, (jobs) => jobs[0]?.status === 'COMPLETED');
    expect(job).toMatchObject({ reason: 'hint-lost', waitingFor: null });
    await cluster.converged();
    expect(job?.finishedAt).not.toBeNull();
  }, 40_000);
});

describe('copying', () => {
  const recordsOf = (partition: string, numbers: number[]) => [
    groupOf(
      partition,
      numbers.map((counter) => frame(counter, 'x'.repeat(1000))),
    ),
  ];

  test.each([
    { records: 60, held: 0 },
    { records: 3000, held: 0 },
    { records: 3000, held: 1200 },
  ])('copying: jobs on all nodes send and count each missing record once (%o)', async ({ records, held }) => {
    await using cluster = await BareCluster.start(3);
    for (const service of cluster.services) await service.setPaused(true);
    for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, recordsOf('p', counters(1, records)));
    if (held > 0)
      await cluster.storeOnlyOn(
        'n3',
        recordsOf(
          'p',
          counters(1, held).map((i) => 2 * i),
        ),
      );
    for (const id of cluster.ids)
      await cluster.ask(id, (call) => call.peer.repair.mutate({ partition: 'p', reason: 'manual' }));
    await Promise.all(cluster.services.map((service) => service.setPaused(false)));
    const ended = cluster.services.map((service) => jobsOf(service, ([job]) => job?.status === 'COMPLETED'));
    const jobs = (await Promise.all(ended)).flat();
    await cluster.converged();
    expect(jobs.reduce((sum, job) => sum + job.recordsRepaired, 0)).toBe(records - held);
    expect(jobs.reduce((sum, job) => sum + job.bytesSent + job.bytesReceived, 0)).toBeLessThan(
      1400 * (records - held),
    );
  });

  test('copying: a slow peer does not hold up repairs between the others', async () => {
    await using cluster = await BareCluster.start(3);
    await cluster.stop('n3');
    await cluster.start('n3', { healing: { bytesPerSecondMax: 1 } });
    await cluster.allSeen();
    const { service } = cluster.node('n1');
    for (const [i, prefix] of ['a', 'b', 'a'].entries()) {
      const partitionId = partitionOf('n1', prefix);
      await cluster.storeOnlyOn(
        'n1',
        recordsOf(
          partitionId,
          counters(1, 500).map((n) => 500 * i + n),
        ),
      );
      await service.trigger({ partitionId, nodes: ['n3', 'n2'] });
      await expect.poll(() => cluster.recordsOn('n2'), { timeout: 20_000 }).toBe(500 * (i + 1));
    }
    expect(await cluster.recordsOn('n3')).toBeLessThan(10);
    await cluster.client('n1').cluster.setHealingLimit(0);
    await jobsOf(service, (jobs) => jobs.every(({ status }) => status === 'COMPLETED'));
    await cluster.converged();
  });

  test('copying: a rate limit reaches a node that was down when it was set', async () => {
    await using cluster = await BareCluster.start(3);
    await cluster.stop('n3');
    const admin = cluster.client('n1').cluster;
    await expect(admin.setHealingLimit(-1)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
    await admin.setHealingLimit(1000);
    await cluster.start('n3');
    const limit = () => cluster.ask('n3', (call) => call.healing.limit.query());
    expect(await limit()).toEqual({ bytesPerSecondMax: 1000, source: 'override' });
    await admin.setHealingLimit(null);
    await expect.poll(limit, { timeout: 20_000 }).toEqual({ bytesPerSecondMax: 0, source: 'setting' });
  });
});

describe('anti-entropy', () => {
  test('anti-entropy: scheduled runs find divergent partitions and skip identical ones', async () => {
    // A memory store has no divergence detector, which would race the schedule.
    await using cluster = await BareCluster.start(
      3,
      { reconciliation: { intervalMs: 100 } },
      ({ dataDir: _, ...options }) =>
        createNode({ ...options, store: new MemoryStore(memoryStoreOptions()) }),
    );
    const [equal, different] = [partitionOf('n2'), partitionOf('n1')];
    // While the replicas are made, they are not yet what the schedule is to see.
    for (const service of cluster.services) await service.setPaused(true);
    for (const id of cluster.ids) await cluster.storeOnlyOn(id, [groupOf(equal, [frame(1)])]);
    await cluster.storeOnlyOn('n3', [groupOf(different, [frame(1, 'only here')])]);
    const comparisons = () => cluster.metric('n2', 'merkle_tree_comparisons_total');
    const before = await comparisons();
    for (const service of cluster.services) await service.setPaused(false);
    await cluster.converged();
    // A pass compares with two peers, so the first has ended by then.
    await expect.poll(comparisons, { timeout: 20_000 }).toBeGreaterThan(before + 2);
    const jobs = await jobsOf(cluster.node('n1').service, ([job]) => job?.status === 'COMPLETED');
    expect(jobs.every(({ reason, partitionId }) => reason === 'scheduled' && partitionId === different)).toBe(
      true,
    );
    expect((await cluster.node('n2').service.jobs({ limit: 10 })).jobs).toEqual([]);
  });

  test('anti-entropy: jobs survive a restart, and a pending job then completes', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 0 } });
    const partition = partitionOf('n1');
    await cluster.storeOnlyOn('n2', [groupOf(partition, [frame(1)])]);
    await cluster.node('n1').service.setPaused(true);
    const [id] = await cluster.node('n1').service.trigger({ partitionId: partition });
    const [waiting] = await jobsOf(cluster.node('n1').service, (jobs) => jobs.length === 1);
    expect(waiting).toMatchObject({ id, status: 'PENDING', waitingFor: 'resume: anti-entropy is paused' });
    await cluster.stop('n1');
    await cluster.start('n1');
    await cluster.allSeen();
    const [done] = await jobsOf(cluster.node('n1').service, ([job]) => job?.status === 'COMPLETED');
    expect(done).toMatchObject({ id, createdAt: waiting?.createdAt, recordsRepaired: expect.any(Number) });
    await cluster.converged();
  });

  test('anti-entropy: the highest-priority pending job runs first, and a cancelled job never runs', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 0 } });
    const { service } = cluster.node('n1');
    const partitions = ['low', 'high', 'middle', 'cancelled'].map((prefix) => partitionOf('n1', prefix));
    for (const partition of partitions) await cluster.storeOnlyOn('n1', [groupOf(partition, [frame(1)])]);
    await service.setPaused(true);
    const [low, high, middle, cancelled] = partitions;
    const trigger = async (partitionId: string | undefined, priority: number) =>
      (await service.trigger({ partitionId, priority }))[0] ?? '';
    const lowId = await trigger(low, 1);
    const highId = await trigger(high, 900);
    const middleId = await trigger(middle, 500);
    const cancelledId = await trigger(cancelled, 1000);
    await service.cancel(cancelledId);
    await expect(service.cancel(cancelledId)).rejects.toMatchObject({ code: 'JOB_NOT_WAITING' });
    await expect(service.cancel('none')).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await service.setPaused(false);
    const jobs = await jobsOf(service, (all) => all.every(({ finishedAt }) => finishedAt !== null));
    const order = jobs
      .filter(({ status }) => status === 'COMPLETED')
      .sort((a, b) => ((a.startedAt ?? '') < (b.startedAt ?? '') ? -1 : 1))
      .map(({ id }) => id);
    expect(order).toEqual([highId, middleId, lowId]);
    expect(jobs.find(({ id }) => id === cancelledId)).toMatchObject({ status: 'CANCELLED', attempts: 0 });
  });

  test('anti-entropy: a node that is down does not block repair of the others, and the job waits only for that node', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 100 } });
    const partition = partitionOf('n1');
    await cluster.stop('n3');
    // One job is to find all three.
    for (const service of cluster.services) await service.setPaused(true);
    await cluster.storeOnlyOn('n1', [groupOf(partition, [frame(1), frame(2)])]);
    await cluster.storeOnlyOn('n2', [groupOf(partition, [frame(3)])]);
    for (const service of cluster.services) await service.setPaused(false);
    await cluster.converged();
    // A comparison that fell due while the job ran may have left another one, which had nothing to repair.
    const jobs = await jobsOf(cluster.node('n1').service, (all) =>
      all.some(({ recordsRepaired, waitingFor }) => recordsRepaired > 0 && waitingFor === 'n3 to be alive'),
    );
    // The schedule and the divergence detector both find it, in either order.
    const reason = expect.stringMatching(/^(scheduled|divergence)$/);
    expect(jobs.filter(({ recordsRepaired }) => recordsRepaired > 0)).toMatchObject([
      { reason, recordsRepaired: 3, nodes: expect.arrayContaining(['n3']) },
    ]);
    await cluster.start('n3');
    await cluster.allSeen();
    await jobsOf(cluster.node('n1').service, (jobs) => jobs.every(({ status }) => status === 'COMPLETED'));
    await cluster.converged();
  });

  test('anti-entropy: the progress of a failed job is counted, and a job with no peer to compare is rejected', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 0 } });
    const partition = partitionOf('n1');
    const { service } = cluster.node('n1');
    await cluster.stop('n3');
    await cluster.storeOnlyOn('n1', [groupOf(partition, [frame(1), frame(2)])]);
    await service.trigger({ partitionId: partition });
    const [job] = await jobsOf(service, ([first]) => first?.status === 'FAILED');
    expect(job).toMatchObject({ recordsRepaired: 2, error: 'n3 cannot be reached' });
    expect(job?.bytesSent).toBeGreaterThan(0);
    await expect(service.trigger({ partitionId: partition, nodes: ['n1'] })).rejects.toMatchObject({
      code: 'BAD_REQUEST',
    });
    // One that compares less, or is less urgent, does not stand for another.
    await service.setPaused(true);
    const ids = [
      await service.trigger({ partitionId: partition, nodes: ['n2'] }),
      await service.trigger({ partitionId: partition }),
      await service.trigger({ partitionId: partition, priority: 500 }),
      await service.trigger({ partitionId: partition, nodes: ['n3'] }),
    ].flat();
    expect(new Set(ids).size).toBe(3);
  }, 40_000);

  test('anti-entropy: a manual job for a dead node fails after three attempts and names it', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 0 } });
    const partition = partitionOf('n1');
    await append(cluster.node('n1').service, partition);
    await cluster.stop('n3');
    await cluster.node('n1').service.trigger({ partitionId: partition, nodes: ['n3'] });
    const jobs = await jobsOf(cluster.node('n1').service, (all) =>
      all.some(({ status }) => status === 'FAILED'),
    );
    expect(jobs.find(({ reason }) => reason === 'manual')).toMatchObject({
      status: 'FAILED',
      attempts: 3,
      nodes: ['n1', 'n3'],
      error: expect.stringContaining('n3'),
    });
  }, 40_000);

  test('anti-entropy: a wiped node gets many small partitions and a large one back, each record once', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 0 } });
    const small = Array.from({ length: 200 }, (_, i) =>
      groupOf(`small-${i}`, [frame(1), frame(2), frame(3)]),
    );
    // Two pages, and a few records after them that are not in order.
    const large = [counters(1, 3000), counters(3001, 6000), [9000, 7000]].map((part) =>
      groupOf(
        'large',
        part.map((counter) => frame(counter)),
      ),
    );
    for (const id of cluster.ids)
      await cluster.ask(id, async ({ peer }) => {
        for (const groups of [small, ...large.map((group) => [group])])
          await peer.store.mutate({ packed: encodePacked(groups) });
      });
    await cluster.restartEmpty('n3');
    await cluster.allSeen();
    await cluster.converged();
    const metrics = await cluster.node('n3').service.metrics();
    expect(metrics).toContain('mendlog_records_repaired_total{node="n3"} 6602');
    const { jobs } = await cluster.node('n3').service.jobs({ limit: 500 });
    expect(new Set(jobs.map(({ reason, partitionId }) => `${reason} ${partitionId}`)).size).toBe(201);
    expect(
      jobs.find(({ partitionId, recordsRepaired }) => partitionId === 'large' && recordsRepaired > 0),
    ).toMatchObject({ recordsRepaired: 6002, attempts: 1 });
  }, 40_000);

  test('anti-entropy: jobs are paginated newest first', async () => {
    await using cluster = await BareCluster.start(1, { reconciliation: { intervalMs: 0 } });
    const { service } = cluster.node('n1');
    await service.setPaused(true);
    for (let i = 0; i < 7; i++) {
      await append(service, `p${i}`);
      await service.trigger({ partitionId: `p${i}` });
    }
    const seen: string[] = [];
    for (let cursor: string | undefined; ;) {
      const page = await service.jobs({ limit: 3, cursor, status: 'PENDING' });
      seen.push(...page.jobs.map(({ partitionId }) => partitionId));
      if (page.next === undefined) break;
      cursor = page.next;
    }
    expect(seen).toHaveLength(7);
    expect(new Set(seen).size).toBe(7);
    const all = (await service.jobs({ limit: 100 })).jobs;
    expect(all.map(({ createdAt }) => createdAt)).toEqual(
      all
        .map(({ createdAt }) => createdAt)
        .sort()
        .reverse(),
    );
    expect((await service.jobs({ limit: 100, status: 'FAILED' })).jobs).toEqual([]);
  });
});

describe('merkle', () => {
  test('merkle: a tree has the configured shape and is cached until its partition changes', async () => {
    await using cluster = await BareCluster.start(3, { merkle: { depth: 6, segmentSize: 500 } });
    const { service } = cluster.node('n1');
    for (const id of cluster.ids) await cluster.storeOnlyOn(id, [groupOf('orders', [frame(1)])]);
    const built = await service.merkleBuild('orders', 'http://n2:1');
    expect(built).toMatchObject({
      node: 'n2',
      depth: 6,
      segmentSize: 500,
      leafCount: 64,
      recordCount: 1,
      cached: false,
    });
    expect(await service.merkleBuild('orders', cluster.urlOf('n2'))).toMatchObject({
      cached: true,
      rootHash: built.rootHash,
    });
    await cluster.storeOnlyOn('n2', [groupOf('orders', [frame(2)])]);
    const changed = await service.merkleBuild('orders', 'n2');
    expect(changed.cached).toBe(false);
    expect(changed.rootHash).not.toBe(built.rootHash);
    expect((await service.merkleBuild('orders', 'n3')).rootHash).toBe(built.rootHash);
  });

  test('merkle: a comparison reports the differing ranges and the counts on both replicas', async () => {
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 0 } });
    const { service } = cluster.node('n3');
    for (const id of ['n1', 'n2']) await cluster.storeOnlyOn(id, [groupOf('orders', [frame(1), frame(2)])]);
    expect(await service.merkleCompare('orders', 'n1', 'n2')).toMatchObject({
      consistent: true,
      differences: [],
    });
    await cluster.storeOnlyOn('n1', [groupOf('orders', [frame(300), frame(301)])]);
    await cluster.storeOnlyOn('n2', [groupOf('orders', [frame(900)])]);
    const comparison = await service.merkleCompare('orders', 'n1', 'n2');
    expect(comparison).toMatchObject({
      consistent: false,
      differences: [
        { from: 250, to: 499 },
        { from: 750, to: 999 },
      ],
      missingOnNode1: 1,
      missingOnNode2: 2,
    });
    expect(comparison.root1).not.toBe(comparison.root2);
    expect(comparison.bytesExchanged).toBeGreaterThan(0);
  });

  test('merkle: unknown nodes and partitions are NOT_FOUND, a dead node UNREACHABLE', async () => {
    await using cluster = await BareCluster.start();
    const { service } = cluster.node('n1');
    await append(service, 'orders');
    const refusals: [() => Promise<unknown>, string][] = [
      [() => service.merkleBuild('orders', 'http://nowhere:1'), 'NOT_FOUND'],
      [() => service.merkleBuild('none', 'n1'), 'NOT_FOUND'],
      [() => service.merkleBuild('none', 'n2'), 'NOT_FOUND'],
      [() => service.merkleCompare('none', 'n1', 'n2'), 'NOT_FOUND'],
      [() => service.merkleCompare('orders', 'n1', 'n1'), 'BAD_REQUEST'],
    ];
    for (const [refused, code] of refusals) await expect(refused()).rejects.toMatchObject({ code });
    await cluster.stop('n3');
    await expect(service.merkleBuild('orders', 'n3')).rejects.toMatchObject({ code: 'UNREACHABLE' });
    await expect(service.merkleCompare('orders', 'n1', 'n3')).rejects.toMatchObject({ code: 'UNREACHABLE' });
  });
});
