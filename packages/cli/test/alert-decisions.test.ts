// When `mendlog alert` fires and resolves, and how it makes up for missed checks. The tests need no cluster and no
// clock.
import { MendlogError, type TimeWindow } from '@mendlog/core';
import { expect, test } from 'vitest';
import { FIRST_JUDGEMENT, judge } from '../src/alert/judge.ts';
import { LateLines, type Run } from '../src/alert/late-lines.ts';
import { MISSED_CHECKS_MAX, missedReadings } from '../src/alert/missed-checks.ts';

const error = new MendlogError('UNAVAILABLE', 'down');
const TIMING = { overMs: 300_000, intervalMs: 30_000 };

// A reading is a count, `?` for a failure, or a count and `m` for a missed check.
test.each([
  [{ above: 1 }, '1 2 3 1', 'firing@1 ok@3'],
  [{ below: 1 }, '9 0 0 1', 'firing@1 ok@3'],
  [{ below: 2, above: 3 }, '1 2 3 4', 'firing@0 ok@1 firing@3'],
  [{ above: 0, forMs: 2 }, '1 1 0 1 1 1 0', 'firing@5 ok@6'],
  [{ above: 0, forMs: 2 }, '? ? 1 1 1 ? 1', 'unknown@0 firing@4 unknown@5 firing@6'],
  [{ above: 0 }, '? 0m 38m 0m 0', 'unknown@0 firing@2 ok@3'],
  [{ above: 0 }, '1 ? 1m 0', 'firing@0 unknown@1 ok@3'],
])('alert: with %j, the readings %s announce %s', (limits, readings, expected) => {
  const rule = { patterns: ['api'], query: '*', overMs: 1, ...limits };
  let judgement = FIRST_JUDGEMENT;
  const news = readings.split(' ').flatMap((word, timeMs) => {
    const result = word === '?' ? { error } : { count: Number.parseInt(word, 10) };
    const { after, finding, isNews } = judge(rule, judgement, {
      timeMs,
      ...result,
      ...(word.endsWith('m') && { missed: true }),
    });
    judgement = after;
    return isNews ? `${finding.state}@${timeMs}` : [];
  });
  expect(news.join(' ')).toBe(expected);
});

test.each([10, 7, 50])(
  'alert: missed checks count what they would have counted (every %i ms)',
  async (intervalMs) => {
    const events = Array.from({ length: 250 }, (_, n) => n * n);
    const countBuckets = async ({ fromMs, toMs }: TimeWindow, widthMs: number) => {
      const starts = events.filter((ms) => ms >= fromMs && ms <= toMs).map((ms) => ms - (ms % widthMs));
      return new Map(starts.map((start) => [start, starts.filter((other) => other === start).length]));
    };
    const readings = await missedReadings(
      { fromMs: 103, toMs: 60_000, overMs: 50, intervalMs },
      countBuckets,
    );
    const within = (timeMs: number) => events.filter((ms) => ms >= timeMs - 50 && ms < timeMs).length;
    expect(readings).toEqual(readings.map(({ timeMs }) => ({ timeMs, count: within(timeMs), missed: true })));
    expect(readings).toHaveLength(intervalMs === 50 ? 1197 : 5989);
  },
);

test('alert: time that cannot be made up for is reported', async () => {
  const gap = { fromMs: 0, toMs: 1e12, ...TIMING };
  const [first, ...rest] = await missedReadings(gap, async () => new Map());
  expect([first, rest.length]).toMatchObject([{ error: { code: 'TOO_LARGE' } }, MISSED_CHECKS_MAX]);
  expect(await missedReadings({ ...gap, toMs: 1e6 }, () => Promise.reject(error))).toMatchObject([
    { error: { message: expect.stringContaining('was not checked: down') } },
  ]);
});

const checkAt = (timeMs: number) =>
  new LateLines({ ...TIMING, timeMs, previousMs: timeMs - 30_000, countedFromMs: timeMs - 300_000 });
const arrival = (writtenMs: number, eventMs: number) => ({
  writtenMs,
  eventMs,
  row: () => ({ _raw: 'line' }),
});

test.each([
  ['in the period', -10, -300, false],
  ['in the period only when it arrived', -10, -305, true],
  ['counted by an earlier check', -299, -305, false],
  ['too late for an earlier check', -299, -900, true],
  ['slightly ahead', 0, 5, false],
  ['a zone ahead', 0, 3600, true],
])('alert: a line is late only if no check counts it in time (%s)', (_, written, event, isLate) => {
  const late = checkAt(0);
  late.add('api', undefined, arrival(written * 1000, event * 1000));
  expect(late.notice !== undefined).toBe(isLate);
});

test('alert: late lines get another notice only after a pause or an hour', () => {
  let run: Run | undefined;
  const noticed = [...Array.from({ length: 130 }, (_, n) => 30 * n), 4000].filter((seconds) => {
    const late = checkAt(seconds * 1000);
    run = late.add('api', run, arrival(seconds * 1000, -1e9));
    return late.notice !== undefined;
  });
  expect(noticed).toEqual([0, 3600, 4000]);
});
