import { expect, test } from 'vitest';
import { JobHolds } from '../../src/repair/anti-entropy/job-holds.js';
import { JobList } from '../../src/repair/anti-entropy/job-list.js';
import { JobMeter } from '../../src/repair/anti-entropy/job-meter.js';
import { newJob } from '../../src/repair/anti-entropy/job-order.js';

test('job meter: a record is fetched once, and sent to each peer that lacks it', () => {
  const meter = new JobMeter();
  expect(meter.recordsLeft).toBeUndefined();
  for (const peer of ['b', 'c']) meter.add(peer, { missing: { here: 100, there: 10 } }, 0);
  expect(meter.recordsLeft).toBe(120);
  meter.add('b', { recordsRepaired: 40 }, 0);
  meter.add('b', { recordsRepaired: 10, isPush: true }, 0);
  expect(meter.recordsLeft).toBe(70);
  meter.add('c', { missingAtLeast: { here: 1, there: 30 } }, 0);
  expect(meter.recordsLeft).toBe(90);
});

test('job meter: the rate falls to zero in a stall, and ignores a pause', () => {
  const meter = new JobMeter();
  meter.add('b', { missing: { here: 5000, there: 0 } }, 0);
  for (let ms = 0; ms < 30_000; ms += 100) meter.add('b', { recordsRepaired: 10, bytesReceived: 50 }, ms);
  expect(meter.pace(30_000)).toEqual({
    recordsLeft: 2000,
    recordsPerSecond: 100,
    bytesPerSecond: 500,
    timeLeftMs: 20_000,
  });
  expect(meter.pace(41_000)).toMatchObject({ recordsPerSecond: 0, timeLeftMs: undefined });
  meter.start(90_000);
  meter.add('b', { recordsRepaired: 1000 }, 91_000);
  expect(meter.pace(92_000)).toMatchObject({ recordsPerSecond: 500, timeLeftMs: 2000 });
});

test('job holds: a cancellation holds back the automatic jobs of its partition for five minutes', () => {
  const holds = new JobHolds(new JobList());
  const job = newJob({ id: '1', partition: 'p', nodes: ['a', 'b'], reason: 'divergence' }, 0);
  holds.cancelled('p', 0);
  expect(holds.reasonFor(job, 299_000)).toBe('resume, or 1 s: a job of this partition was cancelled');
  expect(holds.reasonFor(job, 300_000)).toBeUndefined();
  expect(holds.reasonFor({ ...job, reason: 'manual' }, 0)).toBeUndefined();
  expect(holds.reasonFor({ ...job, partition: 'q' }, 0)).toBeUndefined();
});
