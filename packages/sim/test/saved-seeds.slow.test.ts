// Each of these seeds exposes a planted bug, so it reaches a path that a few random seeds would miss.
import { test } from 'vitest';
import { firstSeedOf } from '../src/mutations/first-seeds.js';
import { MUTATIONS } from '../src/mutations/mutation-list.js';
import type { Simulation } from '../src/scenario.js';
import { runSeeds } from './run-seeds.js';

const seeds = new Map<Simulation, Set<number>>();
for (const { name, simulation = 'records' } of MUTATIONS)
  seeds.set(simulation, (seeds.get(simulation) ?? new Set<number>()).add(firstSeedOf(name)));

test.each([...seeds])(
  'simulator: the seeds that expose planted bugs are clean without them (simulation=%s)',
  { timeout: 600_000 },
  async (simulation, saved) => {
    await runSeeds(simulation, [...saved]);
  },
);
