// The report of when a replica's partitions last matched those of its peers.
import { expect, test } from 'vitest';
import { MatchTimes } from '../../src/repair/index.ts';

test('match times: a report names 10,000 partitions that are behind, and vouches for nothing if there are more', () => {
  const times = new MatchTimes();
  times.advance(
    Array.from({ length: 10_001 }, (_, i) => `p${i}`),
    0,
  );
  expect(times.matched(100)).toBeUndefined();
  times.judge(new Map([['p0', [{ is: 'equal' }]]]));
  expect(times.matched(100)).toMatchObject({ ageMs: 100, behind: { length: 10_000 } });
});
