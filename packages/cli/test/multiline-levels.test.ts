// `--multiline auto` hides nothing that a query finds without it: no level, no request, and no entry of a slow log.
import { packItems } from '@mendlog/core';
import { Seeded } from '@mendlog/engine/conformance';
import { planQuery, type QueryRow, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { ALL_FORMATS } from '@mendlog/test-support/log-formats';
import { frameOf } from '@mendlog/test-support/matchers';
import { replay, SEED } from '@mendlog/test-support/seed';
import { expect, test } from 'vitest';
import { LineJoiner } from '../src/records/line-joiner.ts';
import { levelRank } from '../src/records/line-levels.ts';

const plan = loadMatcher().compilePlan(planQuery('*'));

function rowsOf(records: readonly string[]): QueryRow[] {
  const frames = records.map((record) => frameOf(record));
  return plan.rows(packItems('p', frames), readingOf()).rows;
}

const levelsOf = (records: readonly string[]) => rowsOf(records).flatMap(({ _level }) => _level ?? []);

function joined(texts: readonly string[], wrap = (line: string) => line): string[] {
  const records: string[] = [];
  const joiner = new LineJoiner('auto', (record) => records.push(Buffer.from(record).toString()));
  for (const line of texts.join('\n').split('\n')) joiner.add(Buffer.from(wrap(line)));
  joiner.flush();
  return records;
}

const STARTED = '2026-12-28 14:01:02 INFO started';
const FAILED = '2026-12-28 14:01:02 ERROR failed';
const NAMES = ['finest', 'dbug', 'notice', 'log', 'wrn', 'warning', 'err', 'severe', 'fail', 'crit', 'panic'];
const SPELLINGS = NAMES.flatMap((name) => [name, name.toUpperCase()]).flatMap((name) => [
  `${name}: no`,
  ` ${name}: no`,
  `[${name}] no`,
  `  [${name}] no`,
  `${name} no`,
  `\x1b[31m${name}\x1b[0m: no`,
  `severity=${name} msg=no`,
  `{ "level": "${name}" }`,
  `shop {"msg":"${'x'.repeat(400)}","level":"${name}"}`,
]);
const WITH_LEVEL = [...ALL_FORMATS.map(({ line }) => line), ...SPELLINGS].filter(
  (line) => levelsOf([line]).length > 0,
);

test('multiline auto: the level by which a line is judged is that of a query, for any mix of words', () => {
  const random = new Seeded(SEED);
  const words = WITH_LEVEL.flatMap((line) => line.split(' ').slice(0, 8));
  const mixes = Array.from({ length: 10_000 }, (_, i) =>
    [
      random.of([random.of(words), `word${i}`]),
      ...Array.from({ length: random.below(4) }, () => random.of(words)),
    ].join(' '),
  );
  const lines = [...WITH_LEVEL, ...mixes];
  const names = [undefined, 'trace', 'debug', 'info', 'warn', 'error', 'fatal'];
  const rows = rowsOf(lines);
  const misjudged = lines.filter((line, i) => names[levelRank(line)] !== rows[i]?._level);
  expect(misjudged, replay('multiline-levels')).toEqual([]);
});

/** Records that are open to further lines, in each way that one can be. */
const OPEN_RECORDS = [
  STARTED,
  FAILED,
  '2026-12-28 14:01:02 FATAL down',
  '2026-12-28 14:01:02 no level',
  'no time',
  `${FAILED}\njava.io.IOException: no`,
  `${FAILED}\njava.io.IOException: no\n\tat c.Cart.pay(Cart.java:41)`,
  `${FAILED}\nTraceback (most recent call last):\n  File "a.py", line 4, in pay\nKeyError: 17`,
  `${FAILED}\ngoroutine 7 [running]:\nmain.main()\n\t/a.go:9`,
  'Dec 28, 2026 2:01:02 PM c.Cart pay\nINFO: paid',
  '# User@Host: a[a] @ localhost []\n# Query_time: 1.0\nSELECT 1;',
];

test.each(OPEN_RECORDS)('multiline auto: each line with a level starts a record (after %j)', (open) => {
  expect(WITH_LEVEL.length).toBeGreaterThan(300);
  const swallowed = WITH_LEVEL.filter((line) => joined([open, line]).at(-1) !== line);
  expect(swallowed).toEqual([]);
});

test('multiline auto: the levels of any sequence of events are those of its lines, also in a container', () => {
  const random = new Seeded(SEED);
  const lines = Array.from({ length: 3000 }, () =>
    random.of(random.percent(70) ? WITH_LEVEL : [STARTED, 'more text', '\tat c.Cart.pay(Cart.java:41)']),
  );
  for (const wrap of [(line: string) => line, (line: string) => `2026-12-28T14:01:02Z stderr F ${line}`])
    expect(levelsOf(joined(lines, wrap)), replay('multiline-levels')).toEqual(levelsOf(lines.map(wrap)));
});

test.each([
  [
    'error',
    'Dec 28, 2026 2:01:02 PM c.Cart pay\nSEVERE: no\njava.io.IOException\n\tat c.Cart.pay(Cart.java:41)',
  ],
  ['error', 'Dec 28, 2026 2:01:02\u202fPM shop\nSEVERE: no'],
  ['error', 'Dec 28, 2026 2:01:02?PM c.Cart pay\nSEVERE: no'],
  ['error', 'Dec 28, 2026 2:01:02 pm c.Cart pay\nSEVERE: no'],
  ['error', 'Dec 28, 2026 2:01:02 p.m. c.Cart pay\nSEVERE: no'],
  ['debug', 'Dec 28, 2026 2:01:02 PM c.Cart <init>\nFINE: created'],
  ['info', 'info: Shop.Cart[0]\n      Error: none was found\n      WARN is the threshold'],
  [
    'error',
    'fail: Shop.Cart[13]\n      Unhandled\n      System.Exception: no\n       ---> System.IOException: no\n         at Shop.Pay()',
  ],
  [
    'error',
    'fail: Shop.Cart[13]\n      no\nNpgsql.PostgresException (0x80004005): no\n   at Shop.Pay()\n--- End of stack trace from previous location ---\n   at Shop.Main()',
  ],
  ['error', `${FAILED}\nError: no\n    at pay (/a.js:4:1) {\n  error: 'timeout',\n  info: {}\n}`],
  ['error', 'Error: no\n    at pay (/a.js:4:1)'],
  [
    'error',
    `${FAILED}\nTraceback (most recent call last):\n  File "a.py", line 4\n    level='info',\nError: no`,
  ],
  ['fatal', 'panic: no [recovered]\n\tpanic: again\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:9'],
])('multiline auto: an event of several lines is one record with its level (%s, %#)', (level, event) => {
  const warning = '2026-12-28 14:01:02 WARN slow';
  const records = joined([STARTED, event, warning, event, event]);
  expect(records).toEqual([STARTED, event, warning, event, event]);
  expect(levelsOf(records)).toEqual(['info', level, 'warn', level, level]);
});

test('multiline auto: a heading does not take a level that a query would not find behind it', () => {
  expect(levelsOf(joined(['Dec 28, 2026 2:01:02 PM shop pay', 'SEVERE: no']))).toEqual(['error']);
});

test.each([
  ['ERROR', ['error']],
  ['WARN', ['warn', 'error']],
])('multiline auto: an Error after a line of level %s gives the levels %j', (level, levels) => {
  const lines = [`2026-12-28 14:01:02 ${level} failed`, 'Error: no', '    at pay (/a.js:4:1)'];
  expect(levelsOf(joined(lines))).toEqual(levels);
});

const TRACEBACK = 'Traceback (most recent call last):\n  File "a.py", line 4, in pay\nKeyError: 17';
const FRAME = '\n    at pay (/a.js:4:1)';
const CRASHES = [
  TRACEBACK,
  `Exception in thread Thread-1 (pay):\n${TRACEBACK}`,
  `Exception ignored in: <function Cart.__del__ at 0x7f>\n${TRACEBACK}`,
  `Process Process-1:\n${TRACEBACK}`,
  '  + Exception Group Traceback (most recent call last):\n  |   File "a.py", line 4, in pay\n  | ExceptionGroup: many',
  '  File "a.py", line 4\n    pay(\n       ^\nSyntaxError: never closed',
  `TypeError: no${FRAME}`,
  `Failed to pay: RangeError: neg${FRAME}`,
  `Failed to pay Error [ERR_X]: no${FRAME}`,
  `/a.js:4\npay();\n^\n\nTypeError: no${FRAME}`,
  'Exception in thread "main" java.lang.Error\n\tat c.Main.main(Main.java:1)',
  'panic: nil map\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:9',
];

test.each([
  '2027-01-05 08:00:00,000 INFO started',
  '2027-01-05T08:00:00.000Z DEBUG 0 jobs failed',
  'INFO:root:started',
  '127.0.0.1 - - [05/Jan/2027 08:00:00] "GET /cart HTTP/1.1" 200 -',
  '  <-- GET /errors',
])('multiline auto: a crash is a record of its own after %j', (line) => {
  for (const crash of CRASHES) expect(joined([line, crash, STARTED])).toEqual([line, crash, STARTED]);
});

test.each(['TypeError: no', 'Error: no', 'AssertionError [ERR_ASSERTION]: no'])(
  "multiline auto: Koa's report of %s is a record of its own",
  (error) => {
    const report = `  ${error}\n      at pay (/a.js:4:1)\n`;
    for (const line of [
      '  <-- GET /pay',
      '  <-- GET /pay\n',
      '  xxx GET /fail 500 2ms -\n',
      `${STARTED}\n`,
    ]) {
      const records = [line, report, report, '  <-- GET /cart'];
      expect(joined(records)).toEqual(records.map((record) => record.trimEnd()));
    }
  },
);

test.each([
  `2027-01-05 08:00:00,000 WARNING no info, retrying\n${TRACEBACK}`,
  `no level\n${TRACEBACK}`,
  `${FAILED}\nFailed to pay: RangeError: neg${FRAME}`,
  `${FAILED}\n\n  TypeError: no${FRAME}`,
  `${STARTED}\nStack (most recent call last):\n  File "a.py", line 4, in pay`,
  `${STARTED}\njava.io.IOException: no\n\tat c.Cart.pay(Cart.java:41)`,
  `${STARTED} {\n  LastError: null,\n  Error: 0\n}`,
  "{\n  message: 'paid',\n  cart: {\n    items: 2\n  },\n  level: 'info'\n}",
  'settings {\n  port: 80\n}',
])('multiline auto: %j stays one record', (event) => {
  expect(joined([event, event])).toEqual([event, event]);
});

test('multiline auto: each request starts a record, also if it was abandoned or has a long or whole URL', () => {
  // ASP.NET indents a request under the line with its level.
  const lines = ALL_FORMATS.filter(
    ({ line, fields }) => fields.method && fields.path && !/^ {6}/.test(line),
  ).map(({ line }) => line);
  lines.push('GET /hung - - ms - -', 'GET http://shop/a 200 1 ms', `GET /a?${'q'.repeat(400)} 200 1 ms`);
  for (const open of [STARTED, `${FAILED}\nError: no\n    at pay (/a.js:4:1)`])
    expect(lines.filter((line) => joined([open, line]).at(-1) !== line)).toEqual([]);
  expect(joined([FAILED, 'while serving GET /a'])).toHaveLength(1);
});

test('multiline auto: the lines of koa-logger are records of their own, although they are indented', () => {
  const lines = [
    STARTED,
    '  <-- GET /a',
    '  --> GET /a 200 1,501ms 2b',
    '  \x1b[90m<--\x1b[39m \x1b[1mPOST\x1b[22m \x1b[90m/b\x1b[39m',
    '  xxx POST /b 500 3ms -',
    '  -x- GET /c 404 12s -',
  ];
  expect(joined(lines)).toEqual(lines);
  expect(joined([FAILED, '  --> src/main.rs:4:5', '  xxx marks the spot'])).toHaveLength(1);
});

const STATEMENTS = [
  'SELECT 1;',
  "use shop;\nSELECT *\nFROM carts\n\nWHERE at > '2026-12-28 14:00:00';",
  "UPDATE jobs SET\n  level='error',\ntime=now();",
  '# administrator command: Quit;',
];
const BANNER = '/usr/sbin/mysqld, Version: 8.4.3 (MySQL Community Server - GPL). started with:';

test('multiline auto: each entry of a slow log is one record, whichever header lines it has', () => {
  const random = new Seeded(SEED);
  const entries = Array.from({ length: 300 }, (_, i) =>
    [
      ...random.of([[], ['# Time: 261228  4:01:02'], ['# Time: 2026-12-28T14:01:02.250000Z']]),
      ...random.of([[], ['# User@Host: a[a] @ localhost []', '# Thread_id: 7  Schema: shop  QC_hit: No']]),
      `# Query_time: ${i}.000000  Lock_time: 0.000020  Rows_sent: 1`,
      ...random.of([[], ['# Rows_affected: 0  Bytes_sent: 90', '#']]),
      'SET timestamp=1798466462;',
      random.of(STATEMENTS),
    ].join('\n'),
  );
  const records = [STARTED, ...entries.flatMap((entry) => (random.percent(10) ? [entry, BANNER] : entry))];
  expect(joined(records), replay('multiline-levels')).toEqual(records);
  expect(rowsOf(joined(records)).flatMap(({ duration_ms }) => duration_ms ?? [])).toEqual(
    entries.map((_, i) => i * 1000),
  );
});
