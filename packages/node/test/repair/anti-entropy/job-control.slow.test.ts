// Watching, pausing and cancelling jobs on real nodes. A rate limit keeps the jobs running.
import { readFileSync } from 'node:fs';
import type { ClusterAdmin } from '@mendlog/client';
import { encodePacked } from '@mendlog/core';
import { MemoryStore } from '@mendlog/engine/memory-store';
import { createGateway, createNode, type Jobs } from '@mendlog/node';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { runMendlog } from '@mendlog/test-support/command';
import { soon } from '@mendlog/test-support/eventually';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { loadRelease, PREVIOUS_RELEASE } from '@mendlog/test-support/releases';
import { describe, expect, test } from 'vitest';
import { memoryStoreOptions } from '../../support/memory-store-options.ts';

type Job = Jobs['jobs'][number];

const released = await loadRelease(PREVIOUS_RELEASE);
const SLOW = { healing: { bytesPerSecondMax: 2000 } };
const PATIENT = { timeout: 20_000 };
const ALL = counters(1, 5000);

async function store(
  cluster: BareCluster,
  ids: readonly string[],
  numbers = ALL,
  partition = 'logs',
): Promise<void> {
  const frames = numbers.map((counter) => frame(counter, 'x'.repeat(200)));
  for (let at = 0; at < frames.length; at += 2500)
    for (const id of ids) await cluster.storeOnlyOn(id, [groupOf(partition, frames.slice(at, at + 2500))]);
}

async function queueOn(cluster: BareCluster, id: string, partition = 'logs'): Promise<string> {
  return (await cluster.ask(id, ({ peer }) => peer.repair.mutate({ partition, reason: 'manual' }))).jobId;
}

async function jobWhere(admin: ClusterAdmin, holds: (job: Job) => boolean): Promise<Job> {
  const { jobs } = await soon(
    `a job with ${holds}`,
    () => admin.jobs(),
    (page) => page.jobs.some(holds),
  );
  return jobs.find(holds) ?? expect.unreachable();
}

const isCopying = ({ status, recordsRepaired }: Job) => status === 'RUNNING' && recordsRepaired > 2;
const jobOf = (admin: ClusterAdmin, jobId: string) => jobWhere(admin, ({ id }) => id === jobId);
const completion = (admin: ClusterAdmin, jobId: string) =>
  jobWhere(admin, ({ id, status }) => id === jobId && status === 'COMPLETED');

/** Lifts the limit and repairs a partition of the same size. A job that had not stopped would finish meanwhile. */
async function repairAnother(cluster: BareCluster, admin: ClusterAdmin, runner: string): Promise<void> {
  await admin.setHealingLimit(0);
  await store(cluster, ['n1'], ALL, 'other');
  await completion(admin, await queueOn(cluster, runner, 'other'));
}

describe('job control', { timeout: 90_000 }, () => {
  test.each([
    { by: 'range streaming', runner: 'n2', held: [] },
    { by: 'pushing a listing', runner: 'n1', held: [] },
    { by: 'a sketch', runner: 'n2', held: ALL.filter((n) => n % 40 > 0) },
  ])('a job that copies by $by shows its progress, and keeps it while paused', async ({ runner, held }) => {
    await using cluster = await BareCluster.start(2, SLOW);
    const client = cluster.client('n1');
    const admin = client.cluster;
    await store(cluster, ['n1']);
    await store(cluster, ['n2'], held);
    const recordsTotal = ALL.length - held.length;
    const jobId = await queueOn(cluster, runner);
    const { progress } = await jobWhere(admin, isCopying);
    expect(progress).toMatchObject({ recordsTotal, timeLeftMs: expect.any(Number) });

    await admin.pauseJob(jobId);
    await repairAnother(cluster, admin, runner);
    const paused = await jobOf(admin, jobId);
    expect(paused).toMatchObject({
      status: 'PENDING',
      isPaused: true,
      progress: { recordsTotal, recordsPerSecond: 0 },
    });
    expect(await cluster.recordsOn('n2')).toBeLessThan(2 * ALL.length);
    expect(await client.health()).toMatchObject({ isReady: true, isRepairPaused: true });

    await cluster.stop(runner);
    await cluster.start(runner);
    await cluster.allSeen();
    await jobWhere(admin, (job) => job.id === jobId && job.isPaused === true && job.recordsRepaired > 2);
    await admin.resumeJob(jobId);
    await completion(admin, jobId);
    await cluster.converged();
    expect(await client.health()).not.toHaveProperty('isRepairPaused');
    await expect(admin.pauseJob(jobId)).rejects.toMatchObject({ code: 'JOB_NOT_WAITING' });
    await expect(admin.pauseJob('')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  test('a new healing limit outlives the node that acknowledged it', async () => {
    await using cluster = await BareCluster.start(2, SLOW);
    await cluster.ask('n2', ({ healing }) => healing.setLimit.mutate({ bytesPerSecondMax: 7000 }));
    await cluster.stop('n2');
    expect(await cluster.client('n1').cluster.healingLimit()).toMatchObject({ bytesPerSecondMax: 7000 });
  });

  test('the rest of a batch completes without its cancelled job', async () => {
    await using cluster = await BareCluster.start(2, SLOW);
    const admin = cluster.client('n1').cluster;
    await admin.pauseRepair();
    for (const name of 'abcdefgh') {
      await store(cluster, ['n1'], counters(1, 60), name);
      await queueOn(cluster, 'n1', name);
    }
    await admin.resumeRepair();
    await jobWhere(admin, isCopying);
    const { id, progress } = await jobWhere(
      admin,
      (job) => job.partitionId === 'h' && job.status === 'RUNNING',
    );
    expect(progress?.recordsTotal).toBe(60);
    await admin.cancelJob(id);
    await admin.setHealingLimit(0);
    await expect.poll(async () => (await admin.jobs({ status: 'COMPLETED' })).jobs, PATIENT).toHaveLength(7);
    expect(await jobOf(admin, id)).toMatchObject({ status: 'CANCELLED' });
    expect(await cluster.recordsOn('n2')).toBeLessThan(8 * 60);
  });

  test('a job that waits for a hung peer is cancelled, and frees that peer for the next', async () => {
    const waiting: (() => void)[] = [];
    class HangingStore extends MemoryStore {
      override async apply(...call: Parameters<MemoryStore['apply']>) {
        if (call[0][0]?.partition === 'logs') await new Promise<void>((resolve) => waiting.push(resolve));
        return await super.apply(...call);
      }
    }
    await using cluster = await BareCluster.start(2, {}, ({ dataDir: _, ...options }) => {
      const Store = options.id === 'n2' ? HangingStore : MemoryStore;
      return createNode({ ...options, store: new Store(memoryStoreOptions()) });
    });
    const admin = cluster.client('n1').cluster;
    await store(cluster, ['n1'], [1]);
    const jobId = await queueOn(cluster, 'n1');
    await expect.poll(() => waiting, PATIENT).toHaveLength(1);
    await admin.cancelJob(jobId);
    await repairAnother(cluster, admin, 'n1');
    for (const release of waiting) release();
    await cluster.converged();
    expect(await jobOf(admin, jobId)).toMatchObject({ status: 'CANCELLED' });
  });

  test('a job on a hung disk obeys, and the call says that this is not stored', async () => {
    let flushed = Promise.resolve();
    class HangingStore extends MemoryStore {
      override putJob(...call: Parameters<MemoryStore['putJob']>) {
        return flushed.then(() => super.putJob(...call));
      }
    }
    await using cluster = await BareCluster.start(2, SLOW, ({ dataDir: _, ...options }) =>
      createNode({ ...options, store: new HangingStore(memoryStoreOptions()) }),
    );
    const admin = cluster.client('n1').cluster;
    await store(cluster, ['n1']);
    const jobId = await queueOn(cluster, 'n1');
    await jobWhere(admin, isCopying);
    const { promise, resolve: release } = Promise.withResolvers<void>();
    flushed = promise;
    using _hang = { [Symbol.dispose]: release };
    for (const action of ['pause', 'resume', 'cancel'] as const)
      await expect(
        cluster.ask('n1', ({ jobs }) => jobs[action].mutate({ jobId }).then(() => {})),
      ).rejects.toThrow('the disk of n1 has not stored that yet');
    expect(await jobOf(admin, jobId)).toMatchObject({ status: 'CANCELLED' });
  });

  test('detection does not undo a cancellation, and the pause of a gateway reaches a node that restarts', async () => {
    await using cluster = await BareCluster.start(2, { ...SLOW, reconciliation: {} });
    await using gateway = await createGateway({
      listen: ['127.0.0.1:0'],
      nodes: cluster.urls,
      replicationFactor: 2,
    });
    const admin = cluster.client('n1').cluster;
    await store(cluster, ['n1']);
    const { id } = await jobWhere(admin, isCopying);
    await fetch(`${gateway.urls[0]}/api/coordinator/pause`, { method: 'POST' });
    expect(await jobOf(admin, id)).toMatchObject({
      status: 'PENDING',
      waitingFor: 'resume: anti-entropy is paused',
    });
    const health = await fetch(`${gateway.urls[0]}/api/health`);
    expect([health.status, await health.json()]).toMatchObject([200, { isRepairPaused: true }]);
    await cluster.stop('n2');
    const { service } = await cluster.start('n2');
    expect(await service.metrics()).toContain('mendlog_repair_paused{node="n2"} 1');
    await cluster.allSeen();

    await service.setPaused(false);
    await admin.cancelJob((await jobWhere(admin, isCopying)).id);
    const next = await jobWhere(admin, ({ isPaused }) => isPaused === true);
    expect(next.waitingFor).toContain('a job of this partition was cancelled');
    await admin.setHealingLimit(0);
    await admin.resumeJob(next.id);
    await cluster.converged();
  });

  test('a recovery whose job is cancelled stays unfinished, and status names what it waits for', async () => {
    await using cluster = await BareCluster.start(3, SLOW);
    await store(cluster, cluster.ids);
    await cluster.restartEmpty('n3');
    const admin = cluster.client('n1').cluster;
    await admin.cancelJob((await jobWhere(admin, isCopying)).id);
    await admin.setHealingLimit(0);
    const next = await jobWhere(admin, ({ isPaused }) => isPaused === true);
    await cluster.stop('n2');
    const { stdout, stderr } = await runMendlog(['status', '--cluster', cluster.urlOf('n1')]);
    expect(stdout).toContain('its recovery waits for n2 (down); 1 repair job paused');
    expect(stderr).toContain(`mendlog jobs resume ${next.id}`);
    await cluster.start('n2');
    await admin.resumeRepair();
    await cluster.allSeen();
    await cluster.converged();
  });

  test('a job is not cancelled if it holds the only copy of records that belong elsewhere', async () => {
    await using cluster = await BareCluster.start(2, { ...SLOW, replicationFactor: 1 });
    const client = cluster.client('n1');
    await client.createPartition('logs');
    const { primaries } = await cluster.node('n1').service.partition('logs');
    const stranger = primaries.includes('n1') ? 'n2' : 'n1';
    const packed = encodePacked([groupOf('logs', [frame(1)])]);
    await client.cluster.pauseRepair();
    await cluster.ask(stranger, ({ peer }) => peer.replay.mutate({ packed }));
    await expect(client.cluster.cancelJob(await queueOn(cluster, stranger))).rejects.toThrow(
      'pause it instead',
    );
  });

  test('a job is paused and resumed beside a node of the previous release', async () => {
    await using cluster = await BareCluster.start(2, {}, (options) =>
      (options.id === 'n2' ? released.createNode : createNode)(options),
    );
    const { service } = cluster.node('n1');
    await store(cluster, ['n1'], [1]);
    await service.setPaused(true);
    const jobId = await queueOn(cluster, 'n1');
    await service.setJobPaused(jobId, true);
    await service.setPaused(false);
    await cluster.stop('n2');
    await cluster.start('n2');
    await cluster.allSeen();
    expect(await cluster.recordsOn('n2')).toBe(0);
    await service.setJobPaused(jobId, false);
    await cluster.converged();
  });

  test('the commands of docs/healing.md work in order', async () => {
    await using cluster = await BareCluster.start(2, SLOW);
    await store(cluster, ['n1']);
    const jobId = await queueOn(cluster, 'n2');
    await jobWhere(cluster.client('n1').cluster, isCopying);
    const page = readFileSync(new URL('../../../../../docs/healing.md', import.meta.url), 'utf8');
    const section = page.slice(page.indexOf('## Controlling repair'));
    const output: string[] = [];
    for (const [, line = ''] of section.matchAll(/^mendlog (.*)$/gm)) {
      const ending = await runMendlog([
        ...line.replace('"$JOB"', jobId).split(' '),
        '--cluster',
        cluster.urlOf('n1'),
      ]);
      expect(ending, line).toMatchObject({ status: 0 });
      output.push(ending.stdout);
    }
    expect(output[0]).toMatch(new RegExp(`\\t\\d+ % of 5000, \\d+/s, \\d+ min left\\t${jobId}\\n`));
    expect(output[2]).toMatch(/^n2\tUP\t.*repair is paused\t(native|wasm)$/m);
    await cluster.converged();
  });
});
