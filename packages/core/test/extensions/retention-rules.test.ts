// Which rule applies, and how partitions share a size limit.
import { expect, test } from 'vitest';
import { changedRules, type RetentionRule, ruleFor, sizeCuts, slicesOf } from '../../src/extensions/index.ts';
import { LIMITS, type Store } from '../../src/index.ts';

test('rules: the exact name wins, then the longest prefix, and internal partitions have none', () => {
  const rules = ['*', 'app*', 'app', 'app.web*', '__*'].map((pattern) => ({ pattern, maxAgeMs: 1 }));
  for (const order of [rules, rules.toReversed()])
    expect(
      ['x', 'app', 'apple', 'app.web', '__mendlog.consumers', '__mendlog.x'].map(
        (name) => ruleFor(order, name)?.pattern,
      ),
    ).toEqual(['*', 'app', 'app*', 'app.web*', undefined, undefined]);
});

test('rules: a rule can still be replaced or removed at the rule limit', () => {
  let rules: RetentionRule[] = [];
  for (let i = 0; i < LIMITS.retentionRulesMax; i++)
    rules = changedRules(rules, { pattern: `p${i}`, maxAgeMs: 1 });
  expect(() => changedRules(rules, { pattern: 'more', maxAgeMs: 1 })).toThrow('at most 256');
  expect(changedRules(rules, { pattern: 'p0', maxTotalBytes: 2 })[0]).toStrictEqual({
    pattern: 'p0',
    maxTotalBytes: 2,
  });
  expect(changedRules(rules, { pattern: 'p0' })).toHaveLength(255);
});

/** One record of `bytes` for each of the times, with the counters 1, 2 and so on. */
const replica = (times: number[], bytes = 10) =>
  times.map((timeMs, i) => ({ to: i + 1, bytes, timeMs })).reverse();
const [a, b] = [
  [1, 2, 3, 7],
  [4, 5, 6, 8],
];
const cuts = (limit: number, ...ofA: ReturnType<typeof replica>[]) => [
  ...sizeCuts(
    [
      { partition: 'a', majority: 2, replicas: ofA },
      { partition: 'b', majority: 2, replicas: [replica(b), replica(b)] },
    ],
    limit,
  ).values(),
];

test('size limit: the oldest records across all partitions are trimmed first', () => {
  expect([80, 79, 40, 10, 9].map((limit) => cuts(limit, replica(a), replica(a)))).toEqual([
    [0, 0],
    [1, 0],
    [3, 1],
    [4, 3],
    [4, 4],
  ]);
});

test('size limit: a single replica that is larger, lagging or has a wrong clock does not affect the result', () => {
  for (const odd of [replica(a, 1000), replica([1]), [], replica([90, 91, 92, 93]), replica([0, 0, 0, 0])]) {
    expect(cuts(80, odd, replica(a), replica(a))).toEqual([0, 0]);
    expect(cuts(40, odd, replica(a), replica(a))).toEqual([3, 1]);
    expect(cuts(80, odd, replica(a))).toEqual([0, 0]);
  }
  expect(cuts(40, replica(a, 1000))).toEqual([0, 0]);
});

test.each([1, 1e4, 1e7, 1e12])(
  'slices: 100,000 blocks yield a bounded number of slices, whose times never decrease (limit=%d)',
  (limitBytes) => {
    const extents = Array.from({ length: 100_000 }, (_, i) => ({
      from: i * 1000 + 1,
      to: i * 1000 + 1500,
      bytes: 3000,
    }));
    const usage = {
      extents: () => extents,
      approximateTimeMs: (_: string, counter: number) => (counter < 99_999_000 ? 1e15 : counter),
    };
    const store = {
      summary: () => undefined,
      usage,
      erasers: () => ({ groups: [] }),
    } as unknown as Store;
    const slices = slicesOf(store, 'p', { from: 1, to: 1e9, limitBytes, slicesMin: 32 }).next().value ?? [];
    expect(slices.length).toBeLessThanOrEqual(2 * 256 + 2);
    expect(slices.reduce((sum, { bytes }) => sum + bytes, 0)).toBe(3e8);
    expect(Math.max(...slices.map(({ timeMs }) => timeMs))).toBe(slices[0]?.to);
  },
);
