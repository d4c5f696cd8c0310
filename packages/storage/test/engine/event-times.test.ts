import { NO_TIME } from '@mendlog/query';
import { lineFrame } from '@mendlog/test-support/log-lines';
import { groupOf } from '@mendlog/test-support/records';
import { expect, test } from 'vitest';
import { findEventTimes } from '../../src/engine/blocks/compress-blocks.ts';
import { joinEventTimes, packEventTimes } from '../../src/engine/blocks/event-times.ts';

const LINES = ['{"time":"2026-03-01T10:00:00Z"}', '2025-07-01 08:00:00 INFO local', 'no time'];
const timesOf = (...lines: string[]) =>
  findEventTimes(
    groupOf(
      'app',
      lines.map((line, i) => lineFrame(i + 1, { timeMs: 1.8e12, value: Buffer.from(line) })),
    ),
  );

test('event times: those of merged blocks equal those of all their records', () => {
  const whole = timesOf(...LINES);
  expect(whole).toBeDefined();
  expect(joinEventTimes(LINES.map((line) => timesOf(line)))).toEqual(whole);
});

test('event times: a merged block inherits none if a part has none, or outdated ones', () => {
  const known = timesOf(...LINES);
  expect(joinEventTimes([known, undefined])).toBeUndefined();
  expect(
    joinEventTimes([
      known,
      packEventTimes({ rules: 0, times: NO_TIME, detectedTimes: { absolute: NO_TIME, local: NO_TIME } }),
    ]),
  ).toBeUndefined();
});
