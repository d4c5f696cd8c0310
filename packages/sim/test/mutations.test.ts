// Every planted bug is found, and the seed that finds it is clean without the bug.
import { describe, expect, test } from 'vitest';
import { MUTATIONS } from '../src/mutations/mutation-list.js';
import { runMutation } from '../src/mutations/run-mutation.js';
import { runSeed } from '../src/run.js';

describe('mutations', () => {
  for (const mutation of MUTATIONS) {
    const { name, breaks, invariants, simulation } = mutation;
    const title = `mutations: found when ${breaks} (${name})`;
    test(title, { timeout: 1_800_000 }, async () => {
      const run = await runMutation(mutation);
      expect(
        run.violations.filter(({ invariant }) => invariants.includes(invariant)),
        JSON.stringify(run),
      ).not.toEqual([]);
      expect((await runSeed(run.seed, { simulation })).violations).toEqual([]);
    });
  }
});
