// Restores one, two or three nodes from backups taken during writes, purges and refills, and compares with a model.

import { Seeded } from '@mendlog/engine/conformance';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all } from '@mendlog/test-support/collect';
import { increment, PARTITION_KINDS } from '@mendlog/test-support/partition-kinds';
import { counters } from '@mendlog/test-support/records';
import { SEED, scaled } from '@mendlog/test-support/seed';
import { expect, test, vi } from 'vitest';

const ROUNDS = scaled(2);
const ALL = { consistency: 'ALL' } as const;
const KEYS = 1500;
const STEPS = 8;

/** The contents after each step. A backup holds a state between the one before its step and the one after. */
class Model {
  readonly keys = new Map<string, number>();
  log: { id: number; value: string }[] = [];
  readonly states: Map<string, string>[] = [new Map()];

  endStep(): void {
    this.states.push(
      new Map([
        ...[...this.keys].map(([key, value]) => [key, `${key}=${value}`] as const),
        ...this.log.map(({ value }) => [value, value] as const),
      ]),
    );
  }

  /** Records that are in none of the states from `oldest` to `newest`, or missing though they are in all. */
  violations(found: readonly string[], oldest: number, newest: number): string[] {
    const allowed = this.states.slice(oldest, newest + 1);
    const actual = new Map(found.map((record) => [record.split('=')[0] ?? '', record]));
    const names = new Set([...actual.keys(), ...allowed.flatMap((state) => [...state.keys()])]);
    return [...names]
      .filter((name) => !allowed.some((state) => state.get(name) === actual.get(name)))
      .map((name) => actual.get(name) ?? `${name} is missing`);
  }
}

async function write(
  cluster: BareCluster,
  model: Model,
  { random, suffix }: { random: Seeded; suffix: string },
): Promise<void> {
  const step = model.states.length;
  await cluster.withClient(async (client) => {
    const [keys, log] = [client.partition(`keys${suffix}`), client.partition(`log${suffix}`)];
    const touched = counters(1, KEYS)
      .map((i) => `k${i}`)
      .filter(() => step === 1 || random.percent(20));
    await Promise.all(
      touched.map((key) => {
        if (random.percent(40) && model.keys.delete(key)) return keys.delete(key, ALL);
        model.keys.set(key, step);
        return keys.put(key, step, ALL);
      }),
    );
    if (model.log.length > 0 && random.percent(50)) {
      const { id } = random.of(model.log);
      await log.trim(id);
      model.log = model.log.filter((record) => record.id > id);
    }
    await Promise.all(
      counters(1, 100).map(async (i) => {
        const { id } = await log.append(`${step}.${i}`, ALL);
        model.log.push({ id, value: `${step}.${i}` });
      }),
    );
  });
}

test.each(
  counters(SEED, SEED + ROUNDS - 1).flatMap((seed) => PARTITION_KINDS.map((kind) => ({ seed, ...kind }))),
)(
  'restore sweep: nothing is lost or revived ($kind, MENDLOG_TEST_SEED=$seed)',
  { timeout: 180_000 },
  async ({ seed, suffix }) => {
    const random = new Seeded(seed);
    const model = new Model();
    await using cluster = await BareCluster.start(3, { reconciliation: { intervalMs: 300 } });
    const backups: { name: string; holdsAll: number; holdsSome: number }[] = [];
    const backUp = async (id: string, step: number) => {
      const name = `backup-${step}-${id}`;
      const { complete } = await cluster.backUp(id, name);
      backups.push({ name, holdsAll: complete === true ? step - 1 : 0, holdsSome: step });
    };
    for (let step = 1; step <= STEPS; step++) {
      const id = random.of(cluster.ids);
      const during = step === 1 ? 'writes' : random.of(['writes', 'purge', 'refill']);
      if (during === 'writes')
        await Promise.all([write(cluster, model, { random, suffix }), backUp(id, step)]);
      if (during === 'purge') {
        await write(cluster, model, { random, suffix });
        // A backup makes a purge fail on its node; repairs finish it.
        await Promise.all([
          cluster.purge(`keys${suffix}`).catch((error) => expect(error.code).toBe('OVERLOADED')),
          backUp(id, step),
        ]);
      }
      if (during === 'refill') {
        // The refill begins when this peer returns, so that the backup can catch it halfway.
        const away = random.of(cluster.ids.filter((other) => other !== id));
        await cluster.stop(id);
        if (random.percent(50)) cluster.wipe(id);
        else await cluster.restore(random.of(backups).name, id);
        await cluster.stop(away);
        await cluster.start(id);
        const [returned, records] = [cluster.start(away), random.below(model.keys.size)];
        await vi.waitFor(
          async () =>
            expect(
              (await cluster.ask(id, ({ peer }) => peer.totals.query(undefined))).records,
            ).toBeGreaterThanOrEqual(records),
          { interval: 1, timeout: 30_000 },
        );
        await Promise.all([returned, backUp(id, step)]);
        await cluster.allSeen();
      }
      model.endStep();
    }
    for (const count of [1, 2, 3, 3, 3]) {
      const first = random.below(3);
      const restored = cluster.ids.filter((_, i) => (i + first) % 3 < count);
      const chosen = restored.map(() => random.of(backups));
      for (const id of restored) await cluster.stop(id);
      for (const [i, id] of restored.entries()) await cluster.restore(chosen[i]?.name ?? '', id);
      await cluster.startAll({}, restored);
      await cluster.allSeen();
      const oldest = count < 3 ? STEPS : Math.max(...chosen.map(({ holdsAll }) => holdsAll));
      const newest = count < 3 ? STEPS : Math.max(...chosen.map(({ holdsSome }) => holdsSome));
      for (const level of ['QUORUM', 'ALL'] as const) {
        const found = [
          ...(await cluster.contents(`keys${suffix}`, level)),
          ...(await cluster.contents(`log${suffix}`, level)),
        ];
        expect(model.violations(found, oldest, newest), JSON.stringify({ restored, chosen })).toEqual([]);
        await cluster.converged();
      }
    }
  },
);

test.each(PARTITION_KINDS)(
  'restore: after backups of four nodes in turn, each partition is at a point of its history ($kind)',
  async ({ suffix }) => {
    await using cluster = await BareCluster.start(4, { reconciliation: { intervalMs: 300 } });
    // Each node is missing from the replicas of some of these.
    const names = counters(1, 12).map((i) => `ledger${i}${suffix}`);
    const client = cluster.client('n1');
    /** Stores entry `n`, and the number of entries. */
    const enter = async (name: string, n: number) => {
      const ledger = client.partition(name);
      if (suffix === '') await Promise.all([ledger.append(n, ALL), ledger.put('entries', n, ALL)]);
      else
        await ledger.writeAll([{ append: n }, { put: 'entries', value: n }], {
          idempotencyKey: `entry${n}`,
          ...ALL,
        });
    };
    for (const [turn, id] of cluster.ids.entries()) {
      for (const n of [2 * turn + 1, 2 * turn + 2]) await Promise.all(names.map((name) => enter(name, n)));
      await cluster.backUp(id, `backup-${id}`);
    }
    await cluster.stopAll();
    for (const id of cluster.ids) await cluster.restore(`backup-${id}`, id);
    await cluster.startAll();
    await cluster.allSeen();

    const restored = new Set<unknown>();
    for (const name of names) {
      const ledger = client.partition(name);
      // The first write completes whatever batch the partition's register holds.
      expect(await increment(ledger, 'writes')).toBe(1);
      const entries = Number((await ledger.get('entries', ALL))?.value);
      const appended = async () =>
        (await all(ledger.scan(ALL))).flatMap(({ key, value }) => (key === undefined ? [value] : []));
      expect(await appended(), name).toEqual(counters(1, entries));
      restored.add(entries);
      // An entry that the restore has undone can be made again, under the same idempotency key.
      for (const n of counters(entries + 1, 8)) await enter(name, n);
      expect(await appended(), name).toEqual(counters(1, 8));
    }
    // A partition is as new as the last backup of one of its replicas.
    expect(restored).toEqual(new Set([6, 8]));
  },
);
