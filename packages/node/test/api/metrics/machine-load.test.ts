// The CPU usage that a node reports for the console.
import { expect, test } from 'vitest';
import { machineLoad } from '../../../src/api/metrics/machine-load.ts';

test('load: CPU usage is averaged over the time since the previous sample', () => {
  let nowMs = 0;
  const load = machineLoad(() => nowMs);
  expect(load()).toEqual({ cores: 0 });
  const before = process.cpuUsage();
  while (process.cpuUsage(before).user < 50_000);
  nowMs = 5000;
  const { cores } = load();
  expect(cores).toBeGreaterThanOrEqual(0.01);
  nowMs = 6000;
  expect(load().cores).toBe(cores);
});
