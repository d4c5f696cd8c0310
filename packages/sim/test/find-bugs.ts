// Every planted bug is found from any seed: by its script, or by a bounded search of random runs. The run that finds it
// is clean without it, so these tests also fail if one of the bugs is real.
import { afterAll, expect, test } from 'vitest';
import type { Mutation } from '../src/mutations/mutation.ts';
import { optionsOf, suitableSeeds } from '../src/mutations/search.ts';
import { SeedThread } from '../src/seed-threads.ts';

/** A bug that one run in ten finds escapes this many runs once in a billion searches. */
const RUNS_MAX = 200;
/** A script finds its bug with nearly every seed. */
const SCRIPT_RUNS_MAX = 5;

/** Whether the gate searches for a bug. The other simulations take longer, and are left to the shard. */
export function isInGate({ script, simulation = 'records' }: Mutation): boolean {
  return script !== undefined || ['records', 'partitions', 'storage'].includes(simulation);
}

export function testFinding(bugs: readonly Mutation[], firstSeed: number): void {
  const thread = new SeedThread(true);
  afterAll(() => thread[Symbol.asyncDispose]());

  for (const bug of bugs)
    test(`mutations: found when ${bug.breaks} (${bug.name})`, { timeout: 600_000 }, async () => {
      const options = optionsOf(bug);
      const source = bug.script ? `--script "${bug.script}"` : `--simulation ${bug.simulation ?? 'records'}`;
      for (const seed of suitableSeeds(firstSeed, bug.script ? SCRIPT_RUNS_MAX : RUNS_MAX, bug)) {
        const { violations } = await thread.run(seed, options);
        if (!violations.some(({ invariant }) => bug.invariants.includes(invariant))) continue;
        const clean = await thread.run(seed, { ...options, bug: undefined });
        return expect(clean.violations, `npm run sim -- ${source} --first-seed ${seed} --seeds 1`).toEqual(
          [],
        );
      }
      expect.fail(`not found: npm run sim -- --bug ${bug.name} --first-seed ${firstSeed} --seeds 5`);
    });
}
