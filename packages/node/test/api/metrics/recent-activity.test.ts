// RecentActivity: a node's counts and latencies of the last ten minutes, which the console shows.
import { expect, test } from 'vitest';
import { RecentActivity } from '../../../src/api/metrics/recent-activity.ts';

test('recent activity: intervals close automatically, idle intervals are included, and ten minutes are kept', () => {
  let nowMs = 0;
  const recent = new RecentActivity(() => nowMs);
  recent.wrote(10, 1, 0.002);
  recent.wrote(5, 0, 0.004);
  recent.read(3, 0, 0.001);
  recent.readRepair();
  expect(recent.activity.points).toEqual([]);
  nowMs = 15_000;
  const [first, ...idle] = recent.activity.points;
  expect(first).toMatchObject({ records: 15, reads: 3, failed: 1, readRepairs: 1 });
  expect(first?.writeP99Ms).toBeCloseTo(4, 0);
  expect(idle).toEqual([
    expect.objectContaining({ records: 0, writeP99Ms: 0 }),
    expect.objectContaining({ reads: 0 }),
  ]);
  recent.wrote(1, 0, 0.001);
  nowMs = 3_600_000;
  expect(recent.activity.points).toHaveLength(120);
});
