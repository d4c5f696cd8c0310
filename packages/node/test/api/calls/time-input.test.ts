// Parsing of the time bounds of API calls: each supported format, numeric bounds, and ambiguous or invalid input.
import { expect, test } from 'vitest';
import { records } from '../../../src/api/calls/records/procedures.ts';

const NOON = Date.parse('2026-11-24T12:00:00Z');

function readTime(fromTime: unknown): unknown {
  const { data, error } = records.scan.declared.input.safeParse({ partitionId: 'p', fromTime });
  return data === undefined ? error?.issues[0]?.message : data.fromTime;
}

test.each([
  '2026-11-24T12:00:00Z',
  '2026-11-24T13:00:00+01:00',
  // A plus that was not encoded.
  '2026-11-24T13:00:00 01:00',
  '2026-11-24 13:00:00 +0100',
  '2026-11-24t12:00z',
  '2026-11-24T07:00:00-05',
  '2026-11-24 12:00:00,000Z',
  String(NOON),
  String(NOON / 1000),
  `${NOON / 1000}.000`,
  `${NOON}000`,
  NOON,
  NOON / 1000,
])('time input: each supported format parses to the same instant (%s)', (typed) => {
  expect(readTime(typed)).toBe(NOON);
});

test.each([
  ['0', 0],
  ['1000', 1000],
  [Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER],
  [String(Number.MAX_SAFE_INTEGER), Number.MAX_SAFE_INTEGER],
  ['9999999999999999', Number.MAX_SAFE_INTEGER],
])('time input: a numeric bound from a program keeps its meaning (%s)', (typed, read) => {
  expect(readTime(typed)).toBe(read);
});

test.each([
  '2026-11-24',
  '2026-11-24T12:00:00',
  '2026-11-24T12:00:00.123',
  '2026-02-30T12:00:00Z',
  '11/24/2026',
  '20261124',
  '202611241200',
  '20261124120000',
  '-1',
  '',
  -1,
  1.5,
])('time input: an ambiguous or invalid time is rejected (%j)', (typed) => {
  expect(readTime(typed)).toMatch(/^expected a date and time with a zone/);
});
