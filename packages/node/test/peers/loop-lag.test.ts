import { expect, test } from 'vitest';
import { LoopLag } from '../../src/peers/loop-lag.ts';

test('loop lag: a pause counts once, even before the next tick, and mere lag does not', () => {
  const lag = new LoopLag(250);
  for (const nowMs of [1000, 1250, 1700]) lag.tick(nowMs);
  expect(lag.pausedMs(1700)).toBe(0);
  expect(lag.pausedMs(2950)).toBe(1000);
  lag.tick(2950);
  expect(lag.pausedMs(3000)).toBe(1000);
});
