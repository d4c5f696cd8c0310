// Restores one, two or three nodes from backups taken during writes, purges and refills, and compares with a model.

import { Seeded } from '@mendlog/core/conformance';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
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

async function write(cluster: BareCluster, model: Model, random: Seeded): Promise<void> {
  const step = model.states.length;
  await cluster.withClient(async (client) => {
    const [keys, log] = [client.partition('keys'), client.partition('log')];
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

test.each(counters(SEED, SEED + ROUNDS - 1))(
  'restore sweep: nothing is lost or revived (MENDLOG_TEST_SEED=%d)',
  { timeout: 180_000 },
  async (seed) => {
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
      if (during === 'writes') await Promise.all([write(cluster, model, random), backUp(id, step)]);
      if (during === 'purge') {
        await write(cluster, model, random);
        // A backup makes a purge fail on its node; repairs finish it.
        await Promise.all([
          cluster.purge('keys').catch((error) => expect(error.code).toBe('OVERLOADED')),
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
        const found = [...(await cluster.contents('keys', level)), ...(await cluster.contents('log', level))];
        expect(model.violations(found, oldest, newest), JSON.stringify({ restored, chosen })).toEqual([]);
        await cluster.converged();
      }
    }
  },
);
