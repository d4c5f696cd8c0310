// Every planted bug is found from any seed: by its script, or by a bounded search of random runs.
import { SEED } from '@mendlog/test-support/seed';
import { afterAll, expect, test } from 'vitest';
import { MUTATIONS } from '../src/mutations/mutation-list.js';
import { optionsOf, suitableSeeds } from '../src/mutations/search.js';
import { SeedThread } from '../src/seed-threads.js';

/** A bug that one run in ten finds escapes this many runs once in a billion searches. */
const RUNS_MAX = 200;
/** A script finds its bug with nearly every seed. */
const SCRIPT_RUNS_MAX = 5;

const thread = new SeedThread(true);
afterAll(() => thread[Symbol.asyncDispose]());

test.each(MUTATIONS)('mutations: found when $breaks ($name)', { timeout: 600_000 }, async (bug) => {
  const options = optionsOf(bug);
  for (const seed of suitableSeeds(SEED, bug.script === undefined ? RUNS_MAX : SCRIPT_RUNS_MAX, bug)) {
    const { violations } = await thread.run(seed, options);
    if (!violations.some(({ invariant }) => bug.invariants.includes(invariant))) continue;
    const clean = await thread.run(seed, { ...options, bug: undefined });
    return expect(clean.violations, `seed ${seed} without the bug`).toEqual([]);
  }
  expect.fail(`not found: npm run sim -- --bug ${bug.name} --first-seed ${SEED}`);
});
