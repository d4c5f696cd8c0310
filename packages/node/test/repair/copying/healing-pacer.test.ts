// The healing pacer, which pauses repair work in proportion to the client calls that a node serves.
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { HealingPacer } from '../../../src/repair/copying/healing-pacer.ts';

test.each([
  [1, 100],
  [10, 10],
  [100, 1],
])('healing pacer: with a call in every %d of 100 slices, it pauses %d times', async (every, expected) => {
  let [nowMs, pauses] = [0, 0];
  const pause = async (ms: number) => {
    nowMs += ms;
    pauses++;
  };
  const pacer = new HealingPacer({ ...systemRuntime, now: () => nowMs, pause });
  const slices = pacer.begin();
  for (let slice = 0; slice < 100; slice++) {
    if (slice % every === 0) pacer.noteCall();
    nowMs++;
    await slices.did(slices.bytesMax());
  }
  expect(pauses).toBe(expected);
});
