// Dates and times without an offset, in a query that has a time zone.
import { expect, test } from 'vitest';
import { withTimesIn } from '../src/pipes/local-times.ts';
import { parsePipeline } from '../src/pipes/parse-pipeline.ts';

const meaningOf = (text: string) =>
  JSON.stringify(parsePipeline(text), (name, value) => (name === 'isQuoted' ? undefined : value));

test.each([
  ['_time:2026-03-03 a', '_time:[2026-03-02T23:00:00.000Z TO 2026-03-03T23:00:00.000Z} a'],
  ['-_time:2026-03-29', '-_time:[2026-03-28T23:00:00.000Z TO 2026-03-29T22:00:00.000Z}'],
  ['_time:[2026-03 TO 2026-07]', '_time:[2026-02-28T23:00:00.000Z TO 2026-07-31T22:00:00.000Z}'],
  ['_time:>2026-03-03T10:00:00.5|limit 1', '_time:>2026-03-03T09:00:00.5Z | limit 1'],
  ['* | count() if (_time:<2026-03-03) n', '* | count() if (_time:<2026-03-02T23:00:00.000Z) n'],
  ['_time:range[2026-03-03, 2026-03-04)', '_time:[2026-03-02T23:00:00.000Z TO 2026-03-03T23:00:00.000Z}'],
  [
    '_time:in("2026-03-03T10:00:00.123", "2026-03-03T11:00:00.5")',
    '_time:(=2026-03-03T09:00:00.123Z OR =2026-03-03T10:00:00.5Z)',
  ],
  ['_time:"2026-03-03 10:00:00.12"', '_time:[2026-03-03T09:00:00.120Z TO 2026-03-03T09:00:00.130Z}'],
  [
    '_time:"2026-10-25 02:59"',
    '_time:([2026-10-25T00:59:00.000Z TO 2026-10-25T01:00:00.000Z} OR [2026-10-25T01:59:00.000Z TO 2026-10-25T02:00:00.000Z})',
  ],
  ['_time:=2026-10-25T02:30', '_time:(=2026-10-25T00:30:00Z OR =2026-10-25T01:30:00Z)'],
  ['_time:=2026-10-25T02', '_time:(=2026-10-25T00:00:00Z OR =2026-10-25T01:00:00Z)'],
  [
    '_time:in("2026-10-25T02:30:00.1234")',
    '_time:(=2026-10-25T00:30:00.1234Z OR =2026-10-25T01:30:00.1234Z)',
  ],
  ['_time:>2026-10-25T02:30', '_time:>2026-10-25T00:30:00Z'],
  ['_time:<=2026-03-03+02:00', undefined],
  ['_time:"2026-10-25 01:59"', '_time:[2026-10-24T23:59:00.000Z TO 2026-10-25T00:00:00.000Z}'],
  ['_time:"2026-03-29 02:30"', '_time:[2026-03-29T01:00:00.000Z TO 2026-03-29T01:00:00.000Z}'],
  ['_time:in("") _time:~"2026"', undefined],
  ['_time:2026-03-03Z _time:>2026-03-03T10:00+02:00', undefined],
  ['_time:5m "_time:2026-03-03" day:2026-03-03', undefined],
])('time zone: in Berlin, %s has the right bounds', (text, expected = text) => {
  const local = withTimesIn('Europe/Berlin', text);
  expect(meaningOf(local)).toBe(meaningOf(expected));
  expect(meaningOf(withTimesIn('Asia/Tokyo', local))).toBe(meaningOf(expected));
});
