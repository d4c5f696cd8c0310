// Errors whose messages have several lines. The fixture is what Node.js 26, Java 25 and Python 3.15 have printed for
// them: through a logger, on their own, and as a crash.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { type CutOptions, cutRecords } from '../src/ship/files/cut-records.ts';

const PRINTED: Record<string, string> = JSON.parse(
  readFileSync(new URL('fixtures/printed-traces.json', import.meta.url), 'utf8'),
);
const INFO = '2026-12-28 14:01:03 INFO ok';
const FAILED = '2026-12-28 14:01:02 ERROR failed: Error: no';

function cut(text: string | Buffer, flush: CutOptions['flush'] = 'line', recordsMax = 4000) {
  const options = { encoding: 'utf-8', flush, recordsMax, hasMatched: false } as const;
  const { values, bytes } = cutRecords(Buffer.from(text), options);
  return { records: values.map(String), bytes };
}

describe.each(Object.entries(PRINTED))('traces: %s', (name, trace) => {
  // What printStackTrace() prints belongs to the line before it, whatever its level.
  const records = name.startsWith('java bare') ? [trace, `${INFO}\n${trace}`] : [INFO, trace, INFO, trace];

  test('it is one record, also in a container', () => {
    expect(cut(records.join('\n')).records).toEqual(records);
    const wrap = (text: string) => `2026-12-28T14:01:02Z stderr F ${text}`;
    expect(cut(records.join('\n').split('\n').map(wrap).join('\n')).records).toEqual(records.map(wrap));
  });

  test('it stays whole if --once runs in the middle of any line', () => {
    const file = Buffer.from(`${trace}\n${INFO}\n`);
    for (let end = 1; end < file.length; end += 11) {
      if (file[end - 1] === 0x0a) continue;
      const before = cut(file.subarray(0, end), 'whole');
      expect([...before.records, ...cut(file.subarray(before.bytes)).records], `at ${end}`).toEqual([
        trace,
        INFO,
      ]);
    }
  });
});

const TRACEBACK = 'Traceback (most recent call last):\n  File "a.py", line 4, in pay\n';
const plain = (count: number) => Array.from({ length: count }, (_, i) => `order ${i} paid`);

test.each([
  { why: 'no frame follows', records: [FAILED, ...plain(3), INFO] },
  { why: 'the input ends', records: ['Error: no', ...plain(3)] },
  {
    why: 'the frames have their own error',
    records: ['Error: no', ...plain(3), 'Failed: TypeError: no\n    at pay (/a.js:4:1)'],
  },
  { why: 'it has over 1,000 lines', records: [FAILED, ...plain(1001), 'last\n    at pay (/a.js:4:1)'] },
  {
    why: 'it has over 20 lines in a log without headers',
    records: [`${TRACEBACK}KeyError: 1`, ...plain(21)],
  },
  { why: 'there is no message', records: [`${TRACEBACK}KeyboardInterrupt`, ...plain(1)] },
])('traces: text after an error is not its message if $why', ({ records }) => {
  expect(cut(records.join('\n')).records).toEqual(records);
});

test('traces: text that was held back does not overfill a batch', () => {
  const records = [FAILED, ...plain(900), INFO];
  const file = Buffer.from(`${records.join('\n')}\n`);
  const first = cut(file, 'line', 10);
  expect(first.records.length).toBeLessThan(100);
  expect([...first.records, ...cut(file.subarray(first.bytes)).records]).toEqual(records);
});
