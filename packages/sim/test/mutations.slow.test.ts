// Every planted bug is found, and the seed that finds it is clean without the bug.
//
// `npm run test:long` runs them all (MENDLOG_MUTATIONS=all). Otherwise the commit selects one of eight shares;
// MENDLOG_MUTATIONS=0 to 7 names one.
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { MUTATIONS } from '../src/mutations/mutation-list.js';
import { runMutation } from '../src/mutations/run-mutation.js';
import { runSeed } from '../src/run.js';

const SHARES = 8;
const commit = spawnSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8' }).stdout || '0';
const share = process.env.MENDLOG_MUTATIONS ?? Number.parseInt(commit.slice(0, 4), 16) % SHARES;
const chosen = MUTATIONS.filter((_, i) => share === 'all' || i % SHARES === Number(share));

describe(`mutations (MENDLOG_MUTATIONS=${share})`, () => {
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
