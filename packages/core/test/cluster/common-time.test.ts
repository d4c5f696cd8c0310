// Common time, the median of the nodes' clocks, which timestamps the healing history, verifications and scrubs.
import { expect, test } from 'vitest';
import { CommonTime } from '../../src/cluster/index.ts';

const NOW_MS = 1e12;
const at = (elapsedMs: number, offsetMs = 0) => ({ wallMs: NOW_MS + elapsedMs + offsetMs, elapsedMs });
const report = (offsetMs: number) => ({ timeMs: NOW_MS + offsetMs, sentMs: 0 });

test.each([3, 4, 5])('common time: a wrong clock is corrected, and moves no other (n=%i)', (count) => {
  const nodes = [...'abcde'].slice(0, count);
  for (const offsetMs of [-1e8, -200, 200, 1e8])
    for (const self of [...nodes, 'gateway']) {
      const offsetOf = (node: string) => (node === 'a' || node === 'gateway' ? offsetMs : 0);
      const time = new CommonTime(self, nodes);
      const now = at(0, offsetOf(self));
      for (const node of [...nodes, ...nodes])
        if (node !== self) time.observe(node, report(offsetOf(node)), now);
      expect(time.correctionMs(now)).toBe(0 - offsetOf(self));
      // These reports are those of an earlier release, which corrects nothing.
      if (self !== 'a') expect(time.aheadMs('a')).toBe(offsetMs);
    }
});

test('common time: two clocks that differ decide nothing, unless one node knows the time', () => {
  const time = new CommonTime('a', ['a', 'b']);
  time.observe('b', report(5000), at(0));
  expect([time.correctionMs(at(0)), time.aheadMs('b')]).toEqual([undefined, 5000]);
  time.observe('b', { ...report(5000), correctionMs: 0 }, at(0));
  expect([time.correctionMs(at(0)), time.aheadMs('b')]).toEqual([5000, 0]);
});

test('common time: neither a slow response nor a jump of the own clock moves it', () => {
  const time = new CommonTime('a', ['a', 'b']);
  time.observe('b', report(0), at(9000));
  expect(time.correctionMs(at(9000))).toBe(0);
  expect(time.correctionMs(at(60_000, 7000))).toBe(-7000);
});
