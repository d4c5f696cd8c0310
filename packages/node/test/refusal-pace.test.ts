// When callers who are over a limit hear of it.
import { expect, test } from 'vitest';
import { RefusalPace } from '../src/api/refusal-pace.js';

test('refusals: many at once leave one after another, within a second, and later ones do not pay for them', () => {
  const pace = new RefusalPace();
  const waits = Array.from({ length: 500 }, () => pace.waitMs(0));
  expect(waits.slice(0, 3)).toEqual([100, 110, 120]);
  expect(Math.max(...waits)).toBe(1000);
  expect(pace.waitMs(1000)).toBe(100);
});
