import { expect, test } from 'vitest';
import {
  allRows,
  childRanges,
  DIGEST_LAYOUT,
  rowIndexOf,
  rowSpan,
  segmentCounters,
} from '../../src/digest/layout.ts';

const SMALL = { segmentSize: 10, fanout: 4, levels: 3 };

test('layout: a record belongs to one row per level (segmentSize=10, fanout=4)', () => {
  expect([0, 1, 2].map((level) => rowSpan(level, SMALL))).toEqual([10, 40, 160]);
  expect([0, 1, 2].map((level) => rowIndexOf(799, level, SMALL))).toEqual([79, 19, 4]);
  expect(segmentCounters(79, SMALL)).toEqual({ from: 790, to: 799 });
  expect(childRanges([1, 2, 5], SMALL)).toEqual([
    { from: 4, to: 11 },
    { from: 20, to: 23 },
  ]);
});

test('layout: the last row of a level holds the last counter (default and small)', () => {
  for (const layout of [DIGEST_LAYOUT, SMALL]) {
    const { to } = allRows(0, layout);
    expect(segmentCounters(to, layout).to).toBe(Number.MAX_SAFE_INTEGER);
  }
});
