// The ranges that a comparison of two replicas reports cover every difference, however many there are.
import { LISTING_ENTRY_BYTES, ORIGIN_LOWEST, segmentCounters, writeVersion } from '@mendlog/core';
import { expect, test } from 'vitest';
import { differingRanges } from '../../src/repair/merkle-view/compare.ts';

function gapIn(segment: number) {
  const entries = new Uint8Array(LISTING_ENTRY_BYTES);
  const counter = segmentCounters(segment).to;
  writeVersion(new DataView(entries.buffer), 0, { counter, origin: ORIGIN_LOWEST });
  return [{ heldBy: 'n1', missingOn: 'n2', entries }];
}
const span = (first: number, last: number) => ({
  from: segmentCounters(first).from,
  to: segmentCounters(last).to,
});

test('comparison: adjacent segments form one range, and unlisted segments extend to the head', () => {
  const gaps = [1, 2, 5].map(gapIn);
  const head = segmentCounters(20).from;
  expect(differingRanges(gaps, undefined, head)).toEqual([span(1, 2), span(5, 5)]);
  expect(differingRanges(gaps, segmentCounters(9).from, head)).toEqual([span(1, 2), span(5, 5), span(9, 20)]);
});

test('comparison: the last of 1,000 ranges covers all further differences', () => {
  const gaps = Array.from({ length: 1500 }, (_, i) => gapIn(2 * i));
  const ranges = differingRanges(gaps, undefined, segmentCounters(3000).to);
  expect([ranges.length, ranges.at(-1)]).toEqual([1000, span(1998, 2998)]);
});
