import { expect, test } from 'vitest';
import { RecentVersions } from '../../src/record/recent-versions.ts';

test('recent versions are recognized, and old ones forgotten', () => {
  const recent = new RecentVersions(2);
  expect(['a', 'b', 'a', 'c', 'd', 'b', 'e', 'd', 'a'].filter((version) => recent.add(version))).toEqual([
    ...'abcdea',
  ]);
});
