// The progress meter of repair jobs, and the holds that an operator puts on a partition's repair by pausing or
// cancelling a job.
import { expect, test } from 'vitest';
import { JobList } from '../../src/repair/anti-entropy/job-list.ts';
import { JobMeter } from '../../src/repair/anti-entropy/job-meter.ts';
import { newJob } from '../../src/repair/anti-entropy/job-order.ts';
import {
  ANNOUNCED_OTHERS_MAX,
  CANCEL_HOLD_MS,
  HOLDS_MAX,
  holdEnded,
  JobHolds,
  type PartitionHold,
  wasDropped,
} from '../../src/repair/anti-entropy/paused-job-holds.ts';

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

const life = { counter: 5, floor: 10, exists: true };
const PAUSED: PartitionHold = {
  partition: 'p',
  state: 'paused',
  revision: 1,
  jobId: '0',
  node: 'a',
  leftMs: 0,
  life,
};
const CANCELLED: PartitionHold = { ...PAUSED, state: 'cancelled', leftMs: CANCEL_HOLD_MS };

test('job holds: a cancellation holds back the automatic jobs of its partition for five minutes', () => {
  const holds = new JobHolds(new JobList());
  const job = newJob({ id: '1', partition: 'p', nodes: ['a', 'b'], reason: 'divergence' }, 0);
  holds.adopt(CANCELLED, 0);
  expect(holds.reasonFor(job, 299_000)).toBe('resume, or 1 s: a job of this partition was cancelled');
  expect(holds.reasonFor(job, 300_000)).toBeUndefined();
  expect(holds.reasonFor({ ...job, reason: 'manual' }, 0)).toBeUndefined();
  expect(holds.reasonFor({ ...job, partition: 'q' }, 0)).toBeUndefined();
});

test('job holds: the later of any two wins, in either order', () => {
  const ascending = [
    CANCELLED,
    PAUSED,
    { ...PAUSED, jobId: '1' },
    holdEnded(PAUSED),
    { ...PAUSED, revision: 2 },
  ];
  for (const [i, first] of ascending.entries())
    for (const [j, second] of ascending.entries()) {
      const holds = new JobHolds(new JobList());
      holds.adopt(first, 0);
      expect(holds.adopt(second, 0)).toBe(j > i);
      expect(holds.all(0)).toEqual([ascending[Math.max(i, j)]]);
    }
});

test('job holds: are bounded, also in heartbeats, and cancellations displace no pause', () => {
  const holds = new JobHolds(new JobList());
  holds.adopt(PAUSED, 0);
  for (let i = 0; i <= HOLDS_MAX; i++) holds.adopt({ ...CANCELLED, partition: `q${i}` }, 0);
  expect(holds.all(0)).toHaveLength(HOLDS_MAX);
  expect(holds.announced([], 0)).toHaveLength(1 + ANNOUNCED_OTHERS_MAX);
  expect(holds.announced([], CANCEL_HOLD_MS)).toEqual([PAUSED]);
});

test.each([
  ['new options', { counter: 6 }, false],
  ['a catalog that has missed the creation', { counter: 4, exists: false }, false],
  ['a drop without records', { counter: 6, exists: false }, true],
  ['a drop and a creation', { counter: 7, floor: 20 }, true],
])('job holds: only a drop ends one (%s)', (_, change, isDropped) => {
  expect(wasDropped(life, { ...life, ...change })).toBe(isDropped);
});
