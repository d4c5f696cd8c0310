import { tmpdir } from 'node:os';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { DiskForecast, diskSpaceOf } from '../../../src/api/metrics/disk-forecast.ts';

test('disk forecast: tracks growth over the last hour despite fluctuations from checkpoints', () => {
  let [nowMs, free, noise, tick] = [0, 1e10, 0, () => {}];
  const setInterval = (callback: () => void) => {
    tick = callback;
    return undefined as never;
  };
  const forecast = new DiskForecast(
    { ...systemRuntime, now: () => nowMs, setInterval, clearInterval() {} },
    () => ({
      diskFreeBytes: free + noise,
    }),
  );
  const after = (seconds: number, bytesPerSecond: number, noiseBytes = 0) => {
    for (let i = 0; i < seconds / 10; i++) {
      [nowMs, free, noise] = [nowMs + 10_000, free - 10 * bytesPerSecond, (i % 3) * noiseBytes];
      tick();
    }
    return forecast.current.diskDaysLeft;
  };
  forecast.start();
  expect(after(50, 50_000)).toBeUndefined();
  expect(after(3600, 50_000, 8e6)).toBeCloseTo(free / 50_000 / 86_400, 1);
  expect(after(3600, 0)).toBeUndefined();
  expect(after(3600, -1000)).toBeUndefined();
});

test('disk forecast: a node whose data directory is unset or deleted reports no disk figures', () => {
  expect(diskSpaceOf(tmpdir()).diskTotalBytes).toBeGreaterThan(
    diskSpaceOf(tmpdir()).diskFreeBytes ?? Number.NaN,
  );
  expect([diskSpaceOf(undefined), diskSpaceOf('/no/such/folder')]).toEqual([{}, {}]);
});
