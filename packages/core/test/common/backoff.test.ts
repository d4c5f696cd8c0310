import { expect, test } from 'vitest';
import { backoffMs } from '../../src/common/backoff.ts';

test.each([
  [1, 0, 50],
  [1, 0.5, 75],
  [2, 0, 100],
  [4, 0, 400],
  [5, 0, 500],
  [5000, 0.5, 750],
])(
  'backoff: doubles up to its maximum, with half of it random (failures %i, random %f)',
  (failures, random, ms) => {
    expect(backoffMs({ firstMs: 100, maxMs: 1000 }, failures, random)).toBe(ms);
  },
);
