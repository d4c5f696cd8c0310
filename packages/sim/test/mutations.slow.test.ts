// Every planted bug is found, and the seed that finds it is clean without the bug.
import { test } from 'vitest';
import { firstSeedOf } from '../src/mutations/first-seeds.js';
import { MUTATIONS } from '../src/mutations/mutation-list.js';
import { runMutation } from '../src/mutations/run-mutation.js';
import { runSeeds } from './run-seeds.js';

for (const mutation of MUTATIONS) {
  const { name, breaks, invariants, simulation = 'records' } = mutation;
  test(`mutations: found when ${breaks} (${name})`, { timeout: 1_800_000 }, async ({ expect }) => {
    const run = await runMutation(mutation);
    expect(
      run.violations.filter(({ invariant }) => invariants.includes(invariant)),
      JSON.stringify(run),
    ).not.toEqual([]);
    // saved-seeds.slow.test.ts runs the saved seed without the bug.
    if (run.seed === firstSeedOf(name)) return;
    console.warn(`The gate misses this bug until you run: node packages/sim/dist/mutations/main.js ${name}`);
    await runSeeds(simulation, [run.seed]);
  });
}
