// Each seed damages one kind of file, or empties the data directory, on one, some or all nodes, after a clean stop or a
// kill. The nodes have erased records, wiped their files and trimmed by size. Afterwards:
//
//   1. If a deep verification passes, every acknowledged record is readable on every replica, and none that was removed.
//   2. A partition of which one replica was intact and complete is complete on all of them. No loss names it unless a
//      majority of its replicas was damaged.
//   3. Whatever is missing or has returned lies within a reported loss, whose count is true.
//   4. Kills and power cuts alone raise no alarm.
//   5. No loss is reported unless some partition had a majority of its replicas damaged. None extends to unnamed
//      partitions unless such a partition has the default replication factor.
//   6. Acknowledging a loss and wiping change no record.
//
// Two kinds of damage leave no evidence, and are exempt where they hit a majority (docs/recovery.md):
//
//   - After a kill, a journal that ends early but is otherwise whole, because it is an older copy, its last commits
//     were zeroed, or its last commit is corrupt like a torn one.
//   - An older tokens.json. The sweep compares tokens and partition options only if a minority was damaged.

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, createClient, type Loss } from '@mendlog/client';
import { Seeded } from '@mendlog/engine/conformance';
import { createNode, silentLog } from '@mendlog/node';
import { BareCluster, contentsOf } from '@mendlog/test-support/bare-cluster';
import { countOf } from '@mendlog/test-support/count';
import { filesOf } from '@mendlog/test-support/files-of';
import { chooseDamage, cutPower, inflict, journalOf } from '@mendlog/test-support/random-damage';
import { replay, SEED, scaled } from '@mendlog/test-support/seed';
import { expect, test, vi } from 'vitest';
import {
  build,
  EXPECTED,
  LATE_PARTITIONS,
  LOGS,
  OLDER_IMAGES,
  OWN_FACTORS,
  PARTITIONS,
  readableOn,
  settingsOn,
} from './sweep-cluster.ts';

const SEEDS = Array.from({ length: scaled(40) }, (_, i) => SEED + i);
/** `turns` are the remainders of their seeds, divided by 10. `zones` has a letter for each node. */
const LAYOUTS = [
  { nodes: 1, factor: 1, zones: '', turns: [0, 1] },
  { nodes: 3, factor: 1, zones: '', turns: [2] },
  { nodes: 3, factor: 2, zones: '', turns: [3] },
  { nodes: 3, factor: 3, zones: '', turns: [4, 5, 6, 7] },
  { nodes: 4, factor: 3, zones: 'aabc', turns: [8, 9] },
];
/** n3 has missed the trim of this many events, so it has lost them if the trim is lost too. */
const TRIMMED_LATE = 10;
const PATIENCE = { timeout: 30_000, interval: 100 };

type Sweep = Awaited<ReturnType<typeof prepare>>;
type Round = ReturnType<typeof damage>;

async function prepare(cluster: BareCluster, factor: number, zones: string) {
  // A new cluster is ready once its zones are in effect.
  await Promise.all(cluster.running.map((node) => node.ready()));
  const replicas = await build(cluster, factor);
  await cluster.withClient(async (client) => {
    await vi.waitFor(async () => expect((await client.cluster.verify()).isEqual).toBe(true), PATIENCE);
    for (const name of PARTITIONS) expect(await contentsOf(client, name, 'ALL')).toEqual(EXPECTED[name]);
  });
  const healthy = await Promise.all(cluster.ids.map((id) => readableOn(cluster, id)));
  return { cluster, factor, zones, replicas, healthy, settings: await settingsOn(cluster, 'n1') };
}

function damage({ cluster, zones }: Sweep, seed: number) {
  const random = new Seeded(seed);
  const isUndamaged = random.percent(8);
  const image = isUndamaged ? 'crashed' : random.of(['crashed', 'stopped']);
  for (const id of cluster.ids) cluster.copy(`${image}-${id}`, id);
  const first = random.below(cluster.ids.length);
  const chosen =
    zones && random.percent(40)
      ? cluster.ids.filter((_, i) => zones[i] === zones[0])
      : [...cluster.ids, ...cluster.ids].slice(first, first + random.between(1, cluster.ids.length));
  if (isUndamaged) {
    for (const id of chosen)
      if (!existsSync(join(cluster.dataDirOf(id), 'stopped.json'))) cutPower(cluster.dataDirOf(id), random);
    return { story: `power cut on ${chosen}`, victims: [], unaware: [], emptied: [] };
  }
  const older = random.of(OLDER_IMAGES);
  const [common, isMixed] = [chooseDamage(cluster.dataDirOf('n1'), random), random.percent(20)];
  // Only an undamaged peer is sure to remember that an emptied directory had data.
  const empties = chosen.length < cluster.ids.length && random.percent(30);
  const emptied = empties ? chosen.slice(0, isMixed ? 1 : undefined) : [];
  for (const id of emptied) cluster.wipe(id);
  const faults = chosen.map((id) => {
    if (emptied.includes(id)) return `${id} emptied`;
    const dirs = { dataDir: cluster.dataDirOf(id), olderDir: cluster.dataDirOf(`${older}-${id}`) };
    return `${id} ${inflict(isMixed ? chooseDamage(dirs.dataDir, random) : common, dirs, random)}`;
  });
  const unaware = chosen.filter(
    (id) =>
      image === 'crashed' &&
      !emptied.includes(id) &&
      journalEndsEarly(cluster.dataDirOf(`crashed-${id}`), cluster.dataDirOf(id)),
  );
  return { story: `${image} (older: ${older}), ${faults.join(', ')}`, victims: chosen, unaware, emptied };
}

function journalEndsEarly(intactDir: string, dataDir: string): boolean {
  const before = journalOf(intactDir);
  const after = journalOf(dataDir, before.layout.salt);
  return after.isWhole && (after.commits.at(-1)?.sequence ?? 0) < (before.commits.at(-1)?.sequence ?? 0);
}

/** A node refuses a damaged meta.json, and changes nothing until it is told to recover. */
async function start(cluster: BareCluster, id: string, { story, emptied }: Round): Promise<void> {
  if (emptied.includes(id)) return void (await cluster.start(id));
  const before = filesOf(cluster.dataDirOf(id));
  await cluster.start(id).catch(async (error) => {
    if (!story.includes('meta.json')) throw error;
    expect(error).toMatchObject({ code: 'FORMAT_UNKNOWN', message: expect.stringContaining('--recover') });
    expect(filesOf(cluster.dataDirOf(id))).toEqual(before);
    await cluster.start(id, { recover: true });
  });
}

/** What the replicas lack of the acknowledged records, and what they have beside them. */
async function differences({ cluster, factor, replicas, healthy }: Sweep, { victims, unaware }: Round) {
  const states = await Promise.all(cluster.ids.map((id) => readableOn(cluster, id)));
  return [...replicas].map(([name, nodes]) => {
    const [missing, returned] = [new Map<string, { id: number; timeMs: number }>(), new Set<string>()];
    for (const i of nodes.map((id) => cluster.ids.indexOf(id))) {
      const [expected, actual] = [healthy[i]?.get(name), states[i]?.get(name)];
      for (const [key, record] of expected ?? []) if (!actual?.has(key)) missing.set(key, record);
      for (const [key] of actual ?? []) if (!expected?.has(key)) returned.add(key);
    }
    const complete = nodes.filter((id) => !(factor === 3 && id === 'n3' && LATE_PARTITIONS.includes(name)));
    const hasIntactCopy = complete.some((id) => !victims.includes(id));
    return {
      name,
      missing: [...missing.values()],
      isWhole: missing.size + returned.size === 0,
      hasIntactCopy,
      isMajorityDamaged: 2 * nodes.filter((id) => victims.includes(id)).length > nodes.length,
      isExempt: !hasIntactCopy && nodes.some((id) => unaware.includes(id)),
    };
  });
}

function covers(loss: Loss, name: string, record?: { id: number; timeMs: number }): boolean {
  const range = loss.partitions.find(({ partitionId }) => partitionId === name);
  if (range === undefined && !loss.hasMorePartitions) return false;
  if (record === undefined) return true;
  const { id, timeMs } = record;
  const time = new Date(timeMs).toISOString();
  // The records of `retried` have made-up times.
  const isInTime =
    name === 'retried' || (time >= (loss.writtenFrom ?? time) && time <= (loss.writtenTo ?? time));
  return isInTime && id >= (range?.fromId ?? id) && id <= (range?.toId ?? id);
}

async function expectRules(sweep: Sweep, round: Round, client: Client): Promise<Loss[]> {
  const verify = () => client.cluster.verify({ deep: true, bytesPerSecondMax: 0 });
  // Rule 1 gets no second chance, so the first verification that passes ends the wait.
  const passed = await vi.waitFor(async () => {
    const { isEqual, differing, nodes, losses = [] } = await verify();
    if (isEqual) return { losses, found: await differences(sweep, round) };
    expect({ differing, nodes, hasLoss: losses.length > 0 }).toEqual({
      differing: 0,
      nodes: [],
      hasLoss: true,
    });
    for (const { name, missing, isWhole, hasIntactCopy, isMajorityDamaged, isExempt } of await differences(
      sweep,
      round,
    )) {
      const report = `${name} in ${JSON.stringify(losses)}`;
      const ranges = losses.flatMap(({ partitions }) =>
        partitions.filter(({ partitionId }) => partitionId === name),
      );
      if (hasIntactCopy) expect(isWhole, `rule 2: ${report}`).toBe(true);
      if (!isMajorityDamaged) expect(ranges, `rule 2: ${report}`).toEqual([]);
      if (isExempt) continue;
      if (!isWhole)
        expect(
          losses.some((loss) => covers(loss, name)),
          `rule 3: ${report}`,
        ).toBe(true);
      expect(
        missing.find((record) => !losses.some((loss) => covers(loss, name, record))),
        `rule 3: ${report}`,
      ).toBeUndefined();
      const counted = Math.max(0, ...ranges.map(({ records }) => records));
      if (losses.every(({ isExact }) => isExact)) expect(counted, `rule 3: ${report}`).toBe(missing.length);
      else
        expect(counted, `rule 3: ${report}`).toBeLessThanOrEqual(
          missing.length + (name === 'events' ? TRIMMED_LATE : 0),
        );
    }
    return { losses, found: [] };
  }, PATIENCE);
  expect(
    passed.found.filter(({ isWhole, isExempt }) => !isWhole && !isExempt).map(({ name }) => name),
    'rule 1',
  ).toEqual([]);
  return passed.losses;
}

/** Checks rule 5 on all recorded losses, including those that have been closed. */
async function expectNoFalseAlarm({ replicas }: Sweep, { victims }: Round, client: Client): Promise<void> {
  const atRisk = [...replicas]
    .filter(([, nodes]) => 2 * nodes.filter((id) => victims.includes(id)).length > nodes.length)
    .map(([name]) => name);
  const mayBeUnnamed = atRisk.some((name) => !OWN_FACTORS.includes(name));
  const alarms = (await client.cluster.losses()).losses.filter(
    ({ status, hasMorePartitions }) =>
      status !== 'repaired' && (atRisk.length === 0 || (hasMorePartitions && !mayBeUnnamed)),
  );
  expect(
    alarms.map(({ summary }) => summary),
    'rule 5',
  ).toEqual([]);
}

/** Health and the history report what the verification does, until it is acknowledged. */
async function expectReports(client: Client): Promise<void> {
  expect(await client.health()).toMatchObject({ status: 'DEGRADED', losses: expect.any(Array) });
  expect((await client.cluster.history()).incidents[0]).toMatchObject({
    status: 'lost',
    loss: { status: 'lost' },
  });
  await vi.waitFor(async () => {
    for (const { id } of (await client.health()).losses ?? []) await client.cluster.acknowledgeLoss(id);
    expect(await client.health()).toMatchObject({ status: 'UP' });
    expect(await client.cluster.verify()).toMatchObject({ isEqual: true });
  }, PATIENCE);
}

/** While a majority is intact, quorum reads are right even before the repair. */
async function expectReads({ replicas }: Sweep, { victims }: Round, client: Client): Promise<void> {
  for (const [name, nodes] of replicas) {
    if (2 * nodes.filter((id) => victims.includes(id)).length >= nodes.length) continue;
    if (name === 'columns')
      expect(await countOf(client, name, 'request:*7')).toBe(
        LOGS.filter((line) => JSON.parse(line).request.endsWith('7')).length,
      );
    expect(await contentsOf(client, name, 'QUORUM')).toEqual(EXPECTED[name]);
  }
}

/** Resolves to the causes of the reported losses. */
async function check(sweep: Sweep, round: Round, seed: number): Promise<string[]> {
  const { cluster, settings } = sweep;
  const isMinority = 2 * round.victims.length < cluster.ids.length;
  // A majority of empty nodes would found a new cluster if it started before the others.
  const last = 2 * round.emptied.length > cluster.ids.length ? round.emptied : [];
  for (const ids of [cluster.ids.filter((id) => !last.includes(id)), last])
    for (const one of await Promise.allSettled(ids.map((id) => start(cluster, id, round))))
      if (one.status === 'rejected') throw one.reason;
  await cluster.allSeen();
  // If all stores were lost, the new cluster applies its zones first.
  await Promise.all(cluster.running.map((node) => node.ready()));
  await using client = createClient({ nodes: Object.values(cluster.urls) });
  if (isMinority && seed % 3 === 0) await expectReads(sweep, round, client);
  const losses = await expectRules(sweep, round, client);
  await expectNoFalseAlarm(sweep, round, client);
  const readable = () => Promise.all(cluster.ids.map((id) => readableOn(cluster, id)));
  // A wipe waits for an operator to remove what was set aside.
  const wipes =
    losses.length === 0 &&
    seed % 3 === 1 &&
    !cluster.ids.some((id) => existsSync(join(cluster.dataDirOf(id), 'set-aside')));
  if (losses.length > 0 || wipes) {
    const before = await readable();
    await (wipes ? client.cluster.wipe() : expectReports(client));
    expect(await readable(), 'rule 6').toEqual(before);
  }
  for (const id of isMinority ? cluster.ids : [])
    await vi.waitFor(async () => expect(await settingsOn(cluster, id)).toEqual(settings), PATIENCE);
  if (round.victims.length === 0) {
    expect((await client.cluster.losses()).losses, 'rule 4').toEqual([]);
    for (const id of cluster.ids)
      expect(readdirSync(cluster.dataDirOf(id), { recursive: true }).join(), 'rule 4').not.toMatch(
        /files-|store-/,
      );
  }
  return losses.map(({ cause }) => cause);
}

test.each(LAYOUTS)(
  'corruption sweep: what is missing is repaired or reported (nodes=$nodes, factor=$factor, zones=$zones)',
  { timeout: 120_000 + SEEDS.length * 10_000 },
  async ({ nodes, factor, zones, turns }) => {
    const seeds = SEEDS.filter((seed) => turns.includes(seed % 10));
    if (seeds.length === 0) return;
    await using cluster = await BareCluster.start(
      nodes,
      {
        replicationFactor: factor,
        reconciliation: { intervalMs: 60_000 },
        retention: { intervalMs: 500 },
        log: silentLog,
      },
      (options) => createNode({ ...options, zone: zones[Number(options.id?.slice(1)) - 1] }),
    );
    const sweep = await prepare(cluster, factor, zones);
    // Unbuffered, in case LMDB ends the process.
    const print = (line: string) =>
      process.env.MENDLOG_TEST_SCALE !== undefined && writeFileSync(1, `${line}\n`);
    for (const seed of seeds) {
      await cluster.stopAll();
      const round = damage(sweep, seed);
      print(`seed ${seed}: ${round.story}`);
      const outcome = await check(sweep, round, seed).catch((error: Error) => error);
      print(
        `seed ${seed} ${outcome instanceof Error ? `FAILED: ${outcome.message}` : `reports [${outcome}]`}`,
      );
      expect.soft(outcome, `${round.story}; ${replay('corruption-sweep', seed)}`).not.toBeInstanceOf(Error);
    }
  },
);
