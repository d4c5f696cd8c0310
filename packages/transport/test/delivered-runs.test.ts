// The runs of consecutive versions in which a tail remembers the records that it has delivered.
import { encodeFrame, LIMITS, ORIGIN_HIGHEST, ORIGIN_LOWEST } from '@mendlog/core';
import { expect, test } from 'vitest';
import { DeliveredRuns } from '../src/tail/delivered-runs.ts';

const COUNT = 211;

function frameOf(counter: number, origin = ORIGIN_LOWEST, key?: string): Uint8Array {
  return encodeFrame({
    version: { counter, origin },
    timeMs: 1,
    ...(key && { key }),
    value: new Uint8Array(0),
  });
}

test.each([1, 2, 37, 100, 210])('delivered runs: hold exactly what was delivered (stride %i)', (stride) => {
  const frames = Array.from({ length: COUNT - 1 }, (_, i) => frameOf(((i + 1) * stride) % COUNT));
  const runs = new DeliveredRuns();
  for (const [i, frame] of frames.entries()) {
    runs.add(frame);
    expect(frames.map((one) => runs.has(one))).toEqual(frames.map((_, at) => at <= i));
  }
  expect(runs.has(frameOf(1, ORIGIN_HIGHEST))).toBe(false);
});

test('delivered runs: beyond their limit, the oldest is forgotten', () => {
  const runs = new DeliveredRuns([{ origin: ORIGIN_LOWEST, from: 1, to: 2 }]);
  for (let i = 2; i <= LIMITS.deliveredRunsMax; i++) runs.add(frameOf(2 * i));
  expect(runs.has(frameOf(1))).toBe(true);
  runs.add(frameOf(10 * LIMITS.deliveredRunsMax));
  expect([1, 4].map((counter) => runs.has(frameOf(counter)))).toEqual([false, true]);
});

test("delivered runs: after a key's old value, the newer ones come again", () => {
  const [runs, newer] = [new DeliveredRuns(), frameOf(5, ORIGIN_LOWEST, 'k')];
  runs.add(newer);
  runs.add(frameOf(3, ORIGIN_LOWEST, 'k'));
  expect(runs.has(newer)).toBe(false);
});
