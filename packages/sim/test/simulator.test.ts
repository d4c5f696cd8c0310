// A few seeds of every simulation. sweeps.slow.test.ts runs more.
import { expect, test } from 'vitest';
import { runSeed } from '../src/run.js';
import { SIMULATIONS } from '../src/scenario.js';

test.each(SIMULATIONS)(
  'simulator: all invariants hold (simulation=%s, seeds=3)',
  { timeout: 600_000 },
  async (simulation) => {
    let successes = 0;
    for (const seed of [1, 2, 3]) {
      const { violations, counts } = await runSeed(seed, { simulation });
      expect(violations, `npm run sim -- --simulation ${simulation} --first-seed ${seed} --seeds 1`).toEqual(
        [],
      );
      for (const name of ['append ok', 'put ok', 'get ok', 'write ok', 'key stored'])
        successes += counts[name] ?? 0;
    }
    expect(successes).toBeGreaterThan(simulation === 'records' ? 300 : 10);
  },
);
