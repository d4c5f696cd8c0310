// A paused or cancelled job holds its partition on all nodes. Node c lacks records, and a rate limit keeps its job running.
import type { Client } from '@mendlog/client';
import { expect, test } from 'vitest';
import { Disk } from '../src/cluster/disk.ts';
import { PARTITION, ScriptedCluster } from './scripted-cluster.ts';

const RECORDS = 400;

interface Held {
  readonly sim: ScriptedCluster;
  readonly jobId: string;
  readonly owner: string;
  /** The nodes other than the owner. */
  readonly others: string;
}

async function ask<Result>(sim: ScriptedCluster, call: (client: Client) => Promise<Result>): Promise<Result> {
  await using client = sim.cluster.connect('operator');
  return await call(client);
}

const isPaused = async (sim: ScriptedCluster) =>
  (await ask(sim, (client) => client.health())).isRepairPaused === true;

async function afterStopping(
  action: 'pauseJob' | 'cancelJob',
  script: (held: Held) => Promise<void>,
): Promise<void> {
  const sim = new ScriptedCluster('abc');
  await sim.run(async () => {
    await sim.start('abc');
    await sim.stop('c');
    await sim.append(RECORDS);
    await sim.dropHints();
    await ask(sim, ({ cluster }) => cluster.setHealingLimit(1000));
    await sim.start('c');
    const { jobs } = await ask(sim, ({ cluster }) => cluster.jobs({ status: 'RUNNING' }));
    const { id: jobId, node: owner } = jobs.find(({ node }) => node !== 'c') ?? expect.unreachable();
    await ask(sim, ({ cluster }) => cluster[action](jobId));
    await ask(sim, ({ cluster }) => cluster.setHealingLimit(0));
    await sim.sleep(500);
    await script({ sim, jobId, owner, others: 'abc'.replace(owner, '') });
  });
}

async function replaceDisk(sim: ScriptedCluster, id: string): Promise<void> {
  sim.machine(id).replaceDisk(new Disk(sim.world));
  await sim.start(id);
}

async function expectHeld(sim: ScriptedCluster, reason: 'manual' | 'divergence'): Promise<void> {
  for (const { node } of sim.cluster.machines) await node?.replica.antiEntropy.queue(PARTITION, reason);
  await sim.sleep(10_000);
  expect(sim.recordsOn('c')).toBeLessThan(RECORDS);
  expect(await isPaused(sim)).toBe(true);
}

/** Also once the stopped nodes are back with what they had saved. */
async function expectReleased(sim: ScriptedCluster, records = RECORDS): Promise<void> {
  await sim.sleep(10_000);
  expect([sim.recordsOn('c'), await isPaused(sim)]).toEqual([records, false]);
  await sim.start('abc');
  expect(await isPaused(sim)).toBe(false);
  for (const id of 'abc') expect(sim.node(id).replica.repairPause.announcement).not.toHaveProperty('holds');
}

const EVENTS: Record<string, (held: Held) => Promise<unknown>> = {
  'nothing else': async () => {},
  'a crash of its node': ({ sim, owner }) => sim.stop(owner),
  'a new disk for its node': ({ sim, owner }) => replaceDisk(sim, owner),
  'a new disk for another node': ({ sim }) => replaceDisk(sim, 'c'),
  async 'a rolling restart'({ sim }) {
    for (const id of 'abc') await sim.stop(id, 'shutDown').then(() => sim.start(id));
  },
};

const EVENTS_OF_PAUSES: typeof EVENTS = {
  ...EVENTS,
  'a power cut after which its node stays down': ({ sim, others }) =>
    sim.stop('abc').then(() => sim.start(others)),
  'a resume of all jobs': ({ sim }) => ask(sim, ({ cluster }) => cluster.resumeRepair()),
};

test.each(Object.keys(EVENTS_OF_PAUSES))('holds: a pause outlasts %s, until its job is resumed', (event) =>
  afterStopping('pauseJob', async (held) => {
    const { sim, jobId } = held;
    await EVENTS_OF_PAUSES[event]?.(held);
    expect(await isPaused(sim)).toBe(true);
    await expectHeld(sim, 'manual');
    await ask(sim, ({ cluster }) => cluster.resumeJob(jobId));
    await expectReleased(sim);
  }),
);

test.each(Object.keys(EVENTS))('holds: a cancellation outlasts %s, until all jobs are resumed', (event) =>
  afterStopping('cancelJob', async (held) => {
    await EVENTS[event]?.(held);
    await expectHeld(held.sim, 'divergence');
    await ask(held.sim, ({ cluster }) => cluster.resumeRepair());
    await expectReleased(held.sim);
  }),
);

test('holds: a cancellation during a pause is reported although no job waits, and outlasts the pause', () =>
  afterStopping('cancelJob', async ({ sim }) => {
    await ask(sim, ({ cluster }) => cluster.pauseRepair());
    const { jobs } = await ask(sim, ({ cluster }) => cluster.jobs({ status: 'PENDING' }));
    for (const { id } of jobs) await ask(sim, ({ cluster }) => cluster.cancelJob(id));
    const { nodes } = await ask(sim, (client) => client.health());
    const [{ jobId } = expect.unreachable()] = nodes.flatMap(({ pausedJobs }) => pausedJobs?.first ?? []);
    await ask(sim, ({ cluster }) => cluster.resumeRepair());
    await expectHeld(sim, 'divergence');
    await ask(sim, ({ cluster }) => cluster.resumeJob(jobId));
    await expectReleased(sim);
  }));

test('holds: cancelling a paused job ends the pause five minutes later', () =>
  afterStopping('pauseJob', async ({ sim, jobId }) => {
    await ask(sim, ({ cluster }) => cluster.cancelJob(jobId));
    await sim.sleep(285_000);
    await expectHeld(sim, 'divergence');
    await expectReleased(sim);
  }));

test("holds: another node's waiting job can resume the partition, and cancelling one does not", () =>
  afterStopping('pauseJob', async ({ sim }) => {
    const { antiEntropy } = sim.node('c').replica;
    await antiEntropy.control.cancel(await antiEntropy.queue(PARTITION, 'divergence'));
    await expectHeld(sim, 'manual');
    await antiEntropy.control.resume(await antiEntropy.queue(PARTITION, 'divergence'));
    await expectReleased(sim);
  }));

test("holds: a pause stops another node's running job before it returns", () =>
  afterStopping('pauseJob', async ({ sim, jobId, owner }) => {
    const { antiEntropy } = sim.node('c').replica;
    const { control } = sim.node(owner).replica.antiEntropy;
    await sim.node(owner).service.setPaused(true);
    await ask(sim, ({ cluster }) => cluster.setHealingLimit(100));
    await control.resume(jobId);
    await antiEntropy.queue(PARTITION, 'manual');
    expect(antiEntropy.jobs.countByStatus()).toMatchObject({ RUNNING: 1 });
    await control.pause(jobId);
    expect(antiEntropy.jobs.countByStatus()).toMatchObject({ RUNNING: 0, COMPLETED: 0 });
  }));

test.each([
  ['pauseJob', 'up'],
  ['pauseJob', 'down'],
  ['cancelJob', 'up'],
  ['cancelJob', 'down'],
] as const)(
  'holds: a drop ends the hold of %s while its node is %s, also for a new partition of that name',
  (action, state) =>
    afterStopping(action, async ({ sim, owner }) => {
      if (state === 'down') await sim.stop(owner);
      await ask(sim, (client) => client.partition(PARTITION).drop());
      await sim.append(1);
      await expectReleased(sim, 1);
    }),
);

test('holds: at most 100 partitions are paused', async () => {
  const sim = new ScriptedCluster('ab');
  await sim.run(async () => {
    await sim.start('ab');
    await sim.stop('b');
    const { antiEntropy } = sim.node('a').replica;
    const pause = async (i: number) =>
      antiEntropy.control.pause(await antiEntropy.queue(`p${i}`, 'divergence'));
    for (let i = 0; i < 100; i++) await pause(i);
    await pause(0);
    await expect(pause(100)).rejects.toMatchObject({ code: 'OVERLOADED' });
    await sim.start('b');
    expect(sim.node('b').replica.antiEntropy.holds.paused).toHaveLength(100);
  });
});
