// The times that nodes report for verifications, scrubs and incidents, compared with the simulator's true time while
// their clocks are wrong.
import { expect, test } from 'vitest';
import { PARTITION, ScriptedCluster } from './scripted-cluster.ts';

const HOUR_MS = 3_600_000;

async function outagesOf(sim: ScriptedCluster) {
  await using client = sim.cluster.connect('operator');
  return (await client.cluster.history()).incidents.filter(({ kind }) => kind === 'outage').reverse();
}

function expectBetween(time: string | null | undefined, fromMs: number, toMs: number): void {
  expect(Date.parse(time ?? '')).toBeGreaterThanOrEqual(fromMs - 50);
  expect(Date.parse(time ?? '')).toBeLessThanOrEqual(toMs + 50);
}

const skews = [2 * HOUR_MS, -2 * HOUR_MS, 6000, -6000].flatMap((offsetMs) =>
  [...'ac'].flatMap((id) =>
    ['from the start', 'from the outage on', 'until a restart'].map((when) => ({ id, offsetMs, when })),
  ),
);

test.each(skews)(
  'times: are true although $id is off by $offsetMs ms $when',
  async ({ id, offsetMs, when }) => {
    const sim = new ScriptedCluster('abc');
    const { clock } = sim.machine(id);
    await sim.run(async () => {
      if (when !== 'from the outage on') clock.offsetMs = offsetMs;
      await sim.start(id);
      await sim.start('abc');
      await sim.append(1);
      await sim.sleep(15_000);
      const downMs = sim.world.trueMs;
      await sim.stop('c', 'shutDown');
      clock.offsetMs = offsetMs;
      await sim.append(20);
      await sim.stop('a', 'shutDown');
      if (when === 'until a restart') clock.offsetMs = 0;
      await sim.start('a');
      for (const reader of 'ab') {
        const { service } = sim.node(reader);
        const { oldestVerifiedAt, oldestScrubbedAt } = await service.proof();
        for (const time of [oldestVerifiedAt, oldestScrubbedAt]) expectBetween(time, downMs - 5900, downMs);
        const askedMs = sim.world.trueMs;
        expectBetween((await service.verify()).startedAt, askedMs, askedMs);
      }
      const upMs = sim.world.trueMs;
      await sim.start('c', 20_000);
      const outages = (await outagesOf(sim)).filter(({ nodes }) => nodes.includes('c'));
      expect(outages).toMatchObject([{ status: 'equal', records: 20 }]);
      expectBetween(outages[0]?.startedAt, downMs, downMs + 1000);
      expectBetween(outages[0]?.equalAt, upMs, sim.world.trueMs);
    });
  },
);

test.each([0, 50, 300, 1500])(
  'times: equality is not dated before a repair %i ms into a verification',
  async (delayMs) => {
    const sim = new ScriptedCluster('abc');
    await sim.run(async () => {
      await sim.start('abc');
      const admin = sim.cluster.connect('operator').cluster;
      await admin.pauseRepair();
      await sim.stop('c');
      await sim.append(20);
      await sim.dropHints();
      await sim.start('c', 5000);
      const verifying = admin.verify();
      await sim.sleep(delayMs);
      let differedMs = sim.world.trueMs;
      void admin.resumeRepair();
      for (; sim.recordsOn('c') < 20; await sim.sleep(1)) differedMs = sim.world.trueMs;
      expect(await verifying).toMatchObject({ isEqual: true });
      for (const id of 'abc')
        expect(sim.node(id).replica.verifiedTimes.verifiedAtMs(PARTITION)).toBeGreaterThanOrEqual(
          differedMs - 2,
        );
      await sim.sleep(15_000);
      expect(await outagesOf(sim)).toMatchObject([{ status: 'equal', records: 20 }]);
    });
  },
);

const stops = ['a', 'ab', 'abc', 'abcde'].flatMap((ids) =>
  (['crash', 'shutDown'] as const).flatMap((how) =>
    (ids.length < 3 ? [0] : [0, HOUR_MS, -HOUR_MS]).map((offsetMs) => ({ ids, how, offsetMs })),
  ),
);

test.each(stops)(
  'history: has each outage of all of $ids ($how, one clock moves by $offsetMs ms)',
  async ({ ids, how, offsetMs }) => {
    const sim = new ScriptedCluster(ids);
    await sim.run(async () => {
      await sim.start(ids);
      await sim.append(1);
      await sim.sleep(12_000);
      for (const count of [1, 2]) {
        const downMs = sim.world.trueMs;
        await sim.stop(ids, how, 600_000);
        sim.machine('a').clock.offsetMs += offsetMs;
        await sim.start('a', 2000);
        await sim.start(ids, 15_000);
        const outages = await outagesOf(sim);
        expect(outages).toHaveLength(count);
        expect(outages.at(-1)).toMatchObject({
          nodes: [...ids],
          status: ids === 'a' ? 'ended' : 'equal',
          summary: expect.stringContaining(
            `${ids === 'a' ? 'a was' : 'All nodes were'} down for ${how === 'crash' ? 'up to ' : ''}10 min.`,
          ),
        });
        expectBetween(outages.at(-1)?.startedAt, downMs - (how === 'crash' ? 6000 : 0), downMs + 1000);
      }
    });
  },
);

test.each(['crash', 'shutDown'] as const)(
  'history: overlapping restarts are no outage of all nodes (%s)',
  async (how) => {
    const sim = new ScriptedCluster('abc');
    await sim.run(async () => {
      await sim.start('abc');
      await sim.stop('c', how);
      for (const id of 'ab') {
        await sim.stop(id, how);
        await sim.start(id, 2000);
      }
      await sim.start('c');
      expect((await outagesOf(sim)).map(({ nodes }) => nodes.join()).sort()).toEqual([...'abc']);
    });
  },
);
