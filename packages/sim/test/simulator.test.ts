// A few seeds of every simulation. sweeps.slow.test.ts runs more.

import { expect, test, vi } from 'vitest';
import { runSeed } from '../src/run.js';
import { SIMULATIONS } from '../src/scenario.js';
import { SimProcess } from '../src/world/process.js';

test('simulator: an unexpected error in a periodic task fails the run', async () => {
  const { setInterval } = SimProcess.prototype;
  let isInTask = false;
  using _intervals = vi.spyOn(SimProcess.prototype, 'setInterval').mockImplementation(function (
    this: SimProcess,
    tick,
    delayMs,
  ) {
    const marked = () => {
      isInTask = true;
      tick();
      isInTask = false;
    };
    return setInterval.call(this, marked, delayMs);
  });
  const { wallMs } = SimProcess.prototype;
  using _clock = vi.spyOn(SimProcess.prototype, 'wallMs').mockImplementation(function (this: SimProcess) {
    if (isInTask && this.host === 'a') throw new Error('a planted bug');
    return wallMs.call(this);
  });
  expect(JSON.stringify((await runSeed(1)).violations)).toContain('uncaught: Error: a planted bug');
});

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
      for (const name of ['append ok', 'put ok', 'get ok', 'write ok', 'key stored', 'record erased'])
        successes += counts[name] ?? 0;
    }
    expect(successes).toBeGreaterThan(simulation === 'records' ? 300 : 10);
  },
);
