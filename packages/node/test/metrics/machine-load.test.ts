// What a node says of its processor and its disk, as the console shows it.
import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { machineLoad } from '../../src/metrics/machine-load.js';

test('load: what the processor has done counts over the time since the last look', () => {
  let nowMs = 0;
  const load = machineLoad(tmpdir(), () => nowMs);
  expect(load()).toEqual({ cores: 0, diskFreeBytes: expect.any(Number) });
  const before = process.cpuUsage();
  while (process.cpuUsage(before).user < 50_000);
  nowMs = 5000;
  const { cores } = load();
  expect(cores).toBeGreaterThanOrEqual(0.01);
  nowMs = 6000;
  expect(load().cores).toBe(cores);
});

test('load: a node without a folder, or whose folder has gone, says nothing of the disk', () => {
  expect(machineLoad(undefined)()).not.toHaveProperty('diskFreeBytes');
  expect(machineLoad('/no/such/folder')()).not.toHaveProperty('diskFreeBytes');
});
