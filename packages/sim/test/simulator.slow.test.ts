// A few seeds of every simulation. sweeps.slow.test.ts runs more.

import { expect, test, vi } from 'vitest';
import { runSeed } from '../src/run.ts';
import { SIMULATIONS } from '../src/scenario.ts';
import { SimProcess } from '../src/world/process.ts';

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

test('simulator: other timing in the nodes changes neither the faults nor the calls of a client', async () => {
  const choices = async () => {
    const { trace, counts } = await runSeed(3, { trace: true });
    const begun = (source: string) =>
      trace.filter((line) => line.source === source && line.text.includes('begins')).map(({ text }) => text);
    return { faults: begun('fault').sort(), calls: begun('client1').slice(0, 20), events: counts.events };
  };
  const { events, ...before } = await choices();
  const { setImmediate } = SimProcess.prototype;
  using _draws = vi.spyOn(SimProcess.prototype, 'setImmediate').mockImplementation(function (
    this: SimProcess,
    callback,
  ) {
    this.random();
    setImmediate.call(this, callback);
  });
  const after = await choices();
  expect(after.events).not.toBe(events);
  expect(after).toMatchObject(before);
  expect([before.faults.length > 0, before.calls.length]).toEqual([true, 20]);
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
