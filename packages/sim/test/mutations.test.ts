// Every planted bug is found, and the seed that finds it is clean without the bug.
//
// The whole sweep takes over ten minutes, and is part of `npm run test:long` (MENDLOG_MUTATIONS=all). Otherwise this
// runs every eighth bug.
import { describe, expect, test } from 'vitest';
import { MUTATIONS } from '../src/mutations/mutation-list.js';
import { runMutation } from '../src/mutations/run-mutation.js';
import { runSeed } from '../src/run.js';

const chosen = MUTATIONS.filter((_, i) => process.env.MENDLOG_MUTATIONS === 'all' || i % 8 === 0);

describe('mutations', () => {
  for (const mutation of chosen) {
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
