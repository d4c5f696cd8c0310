// `mendlog ship --multiline auto`: the lines of a stack trace, and the parts of a split container log line, are
// joined into one record.
import { Seeded } from '@mendlog/engine/conformance';
import { replay, SEED } from '@mendlog/test-support/seed';
import { describe, expect, test } from 'vitest';
import { LineJoiner, type Multiline } from '../src/records/line-joiner.ts';
import { isStackFrame } from '../src/records/stack-traces.ts';
import { type CutOptions, cutRecords } from '../src/ship/files/cut-records.ts';

const FAILED = '2026-12-28 14:01:02 ERROR Checkout failed';
const PYTHON = 'Traceback (most recent call last):\n  File "a.py", line 4, in pay\n    charge()\n';
const TRACES = [
  `${FAILED}\n\njava.lang.IllegalStateException: no cart\nDetail: none\n\tat c.Cart.pay(Cart.java:41)\nCaused by: c.Timeout\n\t... 9 more`,
  `${FAILED}\nc.ScriptException: ${PYTHON}KeyError: 'net'\n\n\tat c.Script.call(Script.java:41)`,
  `${FAILED}\nc.PythonException:\n${PYTHON}ValueError: no\n\n\tat c.A.b(A.java:1)\nCaused by: c.PythonException: ${PYTHON}KeyError: 1\n\t... 9 more`,
  `${FAILED}\njava.io.IOException: no\n\tat c.A.b(A.java:1)\nCaused by: c.ScriptException: ${PYTHON}KeyError: 'net'\n\n\tat c.Script.call(Script.java:41)`,
  'Exception in thread "main" java.lang.Error\n\tat c.Main.main(Main.java:1)',
  `${FAILED}\n${PYTHON}KeyError: 17\n\nDuring handling of the above exception, another exception occurred:\n\n${PYTHON}shop.Declined`,
  'Dec 28, 2026 2:01:02 PM c.Cart pay\nWARNING: failed\njava.io.IOException\n\tat c.Cart.pay(Cart.java:41)',
  `ERROR:root:failed\n${PYTHON}KeyboardInterrupt`,
  `${FAILED}\nTypeError [ERR_X]: no\n    at pay (/a.js:4:1) {\n  code: 1\n}`,
  "/srv/a.js:1\nthrow new Error('no');\n^\n\nError: no\n    at /srv/a.js:1:7\n\nNode.js v22.1.0",
  'panic: nil map\n[signal SIGSEGV]\n\ngoroutine 1 [running]:\nmain.(*Cart).pay(0x0, {0x1})\n\t/a.go:4 +0x1d\ncreated by main.main\n\t/a.go:9\nexit status 2',
  '2026/12/28 14:01:02 http: panic serving: no\ngoroutine 7 [running]:\npanic({0x1})\n\t/panic.go:7',
  `${FAILED}\nexample.com/shop.(*Cart).Pay\n\t/a.go:4\nmain.main\n\t/a.go:9`,
  '[28-Dec-2026 14:01:02 UTC] PHP Fatal error:  Uncaught Error\nStack trace:\n#0 /a.php(4): pay()\n\nNext App\\CartException: no\nStack trace:\n#0 {main}\n  thrown in /a.php',
  '[2026-12-28 14:01:02] local.ERROR: no {"exception":"[object]\n[stacktrace]\n#0 {main}\n"} ',
];
const ORDINARY = [
  '2026-12-28 14:01:03 INFO ok',
  ' INFO padded',
  'ready',
  'a.txt',
  '#1 in line',
  '{"level":50}',
];

function cut(window: Buffer, flush: CutOptions['flush'] = 'line', multiline: Multiline = 'auto') {
  const { values, bytes } = cutRecords(window, {
    encoding: 'utf-8',
    flush,
    recordsMax: 1000,
    multiline,
    hasMatched: false,
  });
  return { records: values.map(String), bytes };
}

test.each(TRACES)('multiline auto: a trace is one record, and is noticed (%#)', (trace) => {
  const records = [...ORDINARY, trace, ...ORDINARY.slice(0, 1), trace, trace, ...ORDINARY];
  for (const multiline of ['auto', 'traces'] as const)
    expect(cut(Buffer.from(records.join('\n')), 'line', multiline).records).toEqual(records);
  const hasFrame = (lines: string[]) => lines.some((line) => isStackFrame(Buffer.from(line)));
  expect([trace.split('\n'), ORDINARY].map(hasFrame)).toEqual([true, false]);
});

test.each([
  ['20260301-0:59:58:12|pump|on', '20260301-1:0:7:581|pump|off', '20260301-1:1:0:9|pump|on'],
  ['2026-3-1T0:59:58 ERROR pump', '2026-3-1T1:0:7 pump', 'pump [1:10:7] off'],
  ['23:59:59 pump on', ' 0:00:01 pump off', ' 0:00:02 pump on'],
  ['  pump:valve open +0ms', '  pump:valve closed +2ms'],
  [`${FAILED}\njava.net.ConnectException: no\ntried db/0:0:0:0:0:0:0:1\n\tat c.A.b(A.java:1)`],
])('multiline: padding, or its lack, does not make a line a continuation (%s)', (...records) => {
  for (const multiline of ['auto', 'traces'] as const)
    expect(cut(Buffer.from(records.join('\n')), 'line', multiline).records).toEqual(records);
});

test.each(['2026-12-28 14:01:03 INFO ok', FAILED, `${FAILED}\nError: no\n    at pay (/a.js:4:1)`])(
  'ship: text without a time is a record of its own, unless --multiline is auto (after %j)',
  (first) => {
    const records = [first, 'user ann logged in', 'Listening on port 3000'];
    const input = Buffer.from(records.join('\n'));
    const how = { encoding: 'utf-8', flush: 'line', recordsMax: 10, hasMatched: false } as const;
    expect(cutRecords(input, how).values.map(String)).toEqual(records);
    expect(cut(input).records).toEqual([records.join('\n')]);
  },
);

test('multiline auto: a restart at any byte gives the same records, with each line once', () => {
  const pieces = [...TRACES, ...ORDINARY, ...TRACES.flatMap((trace) => trace.split('\n'))];
  for (let seed = 1; seed <= 500; seed++) {
    const random = new Seeded(seed);
    const lines = Array.from({ length: 20 }, () => random.of(pieces));
    const file = Buffer.from(`${lines.join('\n')}\n`);
    const before = cut(file.subarray(0, random.below(file.length)), 'nothing');
    const records = [...before.records, ...cut(file.subarray(before.bytes)).records];
    expect(records, `seed ${seed}`).toEqual(cut(file).records);
    expect(records.join('\n').match(/.+/g)).toEqual(lines.join('\n').match(/.+/g));
  }
});

const TIME = '2026-12-28T14:01:02.123456789Z';
const WRAPPERS: Record<string, (text: string, isPartial?: boolean) => string> = {
  cri: (text, isPartial) => `${TIME} stderr ${isPartial ? 'P' : 'F'} ${text}`,
  docker: (text, isPartial) =>
    JSON.stringify({ log: isPartial ? text : `${text}\n`, stream: 'stderr', time: TIME }),
  compose: (text) => `shop-1  | ${text}`,
};

test.each(Object.entries(WRAPPERS))(
  'multiline auto: in %s, each record is in the envelope of its first line',
  (name, wrap) => {
    const prose = `${FAILED}\n[7f3a] Shop::CardError (refused):\n\nThe bank said no.`;
    const long = JSON.stringify({ level: 50, body: 'é'.repeat(700) });
    const records = [...TRACES, prose].flatMap((trace) => [
      trace,
      ...ORDINARY,
      long,
      '  indented',
      ...ORDINARY,
    ]);
    const lines = records
      .join('\n')
      .split('\n')
      .flatMap((line) => {
        const parts = (name !== 'compose' && line.match(/.{1,300}/g)) || [line];
        return parts.map((part, i) => wrap(part, i < parts.length - 1));
      });
    expect(cut(Buffer.from(lines.join('\n'))).records).toEqual(records.map((record) => wrap(record)));
  },
);

test.each([
  { between: 1, isJoined: true },
  { between: 64, isJoined: true },
  { between: 65, isJoined: false },
])(
  'multiline auto: a split line with $between lines of the other stream between its parts',
  ({ between, isJoined }) => {
    const others = Array.from({ length: between }, (_, i) => `${TIME} stderr F level=warn msg=${i}`);
    const lines = [`${TIME} stdout P {"a":`, ...others, `${TIME} stdout F 1}`];
    const input = Buffer.from(`${lines.join('\n')}\n`);
    expect(cut(input)).toMatchObject({
      records: isJoined ? [`${TIME} stdout F {"a":1}`, ...others] : lines,
      bytes: input.length,
    });
  },
);

test('multiline auto: lines between the parts of a split line stay in the file until its last part', () => {
  const input = Buffer.from(
    `${TIME} stdout P a\n${TIME} stderr F level=warn\n${TIME} stderr F level=error\n`,
  );
  expect(cut(input, 'nothing')).toMatchObject({ records: [], bytes: 0 });
});

const STREAMS: Record<string, (stream: string, text: string, isPartial: boolean) => string> = {
  cri: (stream, text, isPartial) => `${TIME} ${stream} ${isPartial ? 'P' : 'F'} ${text}`,
  docker: (stream, text, isPartial) =>
    JSON.stringify({ log: isPartial ? text : `${text}\n`, stream, time: TIME }),
};

describe.each(Object.entries(STREAMS))('multiline auto: overlapping split lines in %s', (_, wrap) => {
  test('each is joined, in the order of first parts, and once across a restart at any byte', () => {
    for (let seed = SEED; seed < SEED + 20; seed++) {
      const random = new Seeded(seed);
      const [lines, records]: [string[], string[]] = [[], []];
      const streams = ['stdout', 'stderr'].map((name) => ({ name, unwritten: '' }));
      while (records.length < 8 || streams.some(({ unwritten }) => unwritten !== '')) {
        const stream = random.of(streams);
        if (stream.unwritten === '') {
          if (records.length >= 8) continue;
          stream.unwritten = `{"order":${records.length}}`;
          records.push(wrap(stream.name, stream.unwritten, false));
        }
        const part = stream.unwritten.slice(0, 1 + random.below(12));
        stream.unwritten = stream.unwritten.slice(part.length);
        lines.push(wrap(stream.name, part, stream.unwritten !== ''));
      }
      const file = Buffer.from(`${lines.join('\n')}\n`);
      for (let stop = random.below(20); stop <= file.length; stop += 1 + random.below(20)) {
        const before = cut(file.subarray(0, stop), 'nothing');
        const after = cut(file.subarray(before.bytes));
        expect([...before.records, ...after.records], replay('stack-traces', seed)).toEqual(records);
      }
    }
  });

  test('a stack trace stays with the split line that reports it', () => {
    const lines = [
      wrap('stdout', 're', true),
      wrap('stderr', FAILED, true),
      wrap('stdout', 'ply', false),
      wrap('stderr', '!', false),
      wrap('stderr', '\tat pay', false),
    ];
    expect(cut(Buffer.from(lines.join('\n'))).records).toEqual([
      wrap('stdout', 'reply', false),
      wrap('stderr', `${FAILED}!\n\tat pay`, false),
    ]);
  });

  test.each([
    { bound: '64 overlaps', part: 'x', heldMax: 65 },
    { bound: '1 MiB', part: 'x'.repeat(100_000), heldMax: 5 },
  ])('an endless chain of them is cut at $bound, and loses no text', ({ part, heldMax }) => {
    const records: string[] = [];
    const joiner = new LineJoiner('auto', (record) => records.push(Buffer.from(record).toString()));
    joiner.add(Buffer.from(wrap('stdout', part, true)));
    let [begun, held] = [1, 0];
    for (; begun < 2 * heldMax; begun++) {
      const [starting, ending] = begun % 2 === 1 ? ['stderr', 'stdout'] : ['stdout', 'stderr'];
      if (records.length === 0) held = begun;
      joiner.add(Buffer.from(wrap(starting, part, true)));
      joiner.add(Buffer.from(wrap(ending, part, false)));
    }
    joiner.flush();
    expect(held).toBe(heldMax);
    expect(records.join('').replace(/[^x]+/g, '').length).toBe((2 * begun - 1) * part.length);
  });
});

test('multiline auto: the lines of two containers or streams are never joined', () => {
  const lines = [`shop-1  | ${FAILED}`, 'db-1    |   at pay', `${TIME} stdout P a`, `${TIME} stderr F b`];
  expect(cut(Buffer.from(lines.join('\n'))).records).toEqual(lines);
});

test.each([
  [FAILED, 'GET /cart 500 12.1 ms - 10'],
  [
    'Started GET "/b" for 10.0.0.7 at 2026-12-03 10:00:02 +0000',
    'Completed 500 Internal Server Error in 9ms',
  ],
  [FAILED, 'level=warn msg=slow'],
  [`${TIME} stdout F ${FAILED}`, '2026-12-28T15:00:00Z stdout F an hour later'],
])('multiline auto: after %s, %s is an event of its own', (...lines) => {
  expect(cut(Buffer.from(lines.join('\n'))).records).toEqual(lines);
});
