// A repeated key has its last value, in records and in column blocks. JSON.parse() is the oracle.
import { inspect } from 'node:util';
import { candidatesFor, packItems } from '@mendlog/core';
import { ALL_TIME } from '@mendlog/query';
import { WRITTEN_MS } from '@mendlog/test-support/log-formats';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { SEED, scaled } from '@mendlog/test-support/seed';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { joined, of, quoted } from './arbitraries.ts';
import { columnsOf, onColumns, onRows, searchesOf } from './column-search.ts';
import { ENVELOPES } from './envelopes.ts';
import { runnerOf } from './run-plan.ts';

type SearchGoal = Parameters<typeof searchesOf>[1]['goal'];

const OPTIONS = { seed: SEED, numRuns: scaled(12), endOnFailure: true };
const STAMP = '2026-12-28T14:01:02Z';
const AGGREGATE: SearchGoal = { kind: 'aggregate', window: ALL_TIME };

const scalar = fc.oneof(of(['1', '2', '30', 'null', 'true']), quoted(of(['red', 'green', 'two\nlines', ''])));
const memberOf = (keys: string[], value: fc.Arbitrary<string>) =>
  fc.tuple(quoted(of(keys)), of([':', ' : ']), value).map((parts) => parts.join(''));
const objectOf = (member: fc.Arbitrary<string>, size: number) =>
  joined(member, 0, size, ',').map((members) => `{${members}}`);
const KEYS = ['a', 'b', 'é/'];
const nested = (inner: fc.Arbitrary<string>) =>
  fc.oneof(
    scalar,
    objectOf(memberOf(KEYS, inner), 4),
    joined(inner, 0, 2, ',').map((items) => `[${items}]`),
  );
const object = objectOf(
  fc.oneof(
    { weight: 4, arbitrary: memberOf(KEYS, nested(nested(scalar))) },
    memberOf(['level'], of(['30', '50', '"warn"', '"debug"'])),
    memberOf(['time'], of(['1798466462000', '1798466522000', '"soon"'])),
    memberOf(['msg'], of(['"started"', '"failed"', 'null'])),
  ),
  12,
);
const pair = fc.oneof(
  fc.tuple(of(['a', 'b', 'a.b']), of(['1', '2', 'red', '"two\\nlines"'])),
  fc.tuple(of(['level']), of(['info', 'error'])),
  fc.tuple(of(['msg']), of(['started', '"it failed"'])),
);

const PATHS = ['a', 'b', 'a.a', 'a.b', 'b.a.b', 'level'];
const FILTERS = PATHS.flatMap((path) =>
  [':*', ':=1', ':red', ':>1', ':lines'].flatMap((term) => [path + term, `NOT ${path}${term}`]),
);
const GROUPS = ['_time, _level', 'msg', ...PATHS].map((fields) => `* | stats by (${fields}) count()`);

/** The group of each counted record, as sorted texts in which the order of an object's keys has no effect. */
function recordsIn(answer: object): string[] {
  const { rows } = answer as { rows: Record<string, unknown>[] };
  return rows
    .flatMap(({ 'count(*)': count, ...group }) =>
      Array<string>(Number(count)).fill(inspect(group, { sorted: true, depth: null })),
    )
    .sort();
}

describe.for(MATCHERS)('repeated keys ($kind)', ({ matcher }) => {
  const run = runnerOf(matcher);
  const rowsOf = (query: string, lines: string[]) => run(query, lines, { batch: 100 }).rows;

  /** Returns a function that answers from the records, and checks that their block and its summary agree. */
  function blockOf(lines: string[]) {
    const frames = packItems(
      'p',
      lines.map((line, n) =>
        frameOf(line, { timeMs: WRITTEN_MS, version: { counter: n + 1, origin: '0123456789abc' } }),
      ),
    );
    const [columns, { tokens }] = [
      columnsOf(matcher, frames),
      matcher.summarize(frames, { wantsColumns: true }),
    ];
    return (query: string) => {
      const [goal, detection] = [AGGREGATE, { name: 'p' }];
      const start = searchesOf(matcher, { partition: 'p', query, goal, detection });
      const answer = onRows(start(goal), frames);
      expect(onColumns(start(goal), columns).answer, query).toEqual(answer);
      const { compiled } = start(goal);
      const kept = candidatesFor(compiled.requiredTokens(), [1], (token, left) =>
        tokens.includes(token) ? left : [],
      );
      if (kept.length === 0) expect(compiled.match(frames).positions, query).toHaveLength(0);
      return answer;
    };
  }

  /** `plain` has the same lines without the members that later ones replace. */
  function expectSameFields(lines: string[], plain: string[]) {
    const [actual, expected] = [blockOf(lines), blockOf(plain)];
    // The tallies may differ: a replaced time makes a line's time unreadable rather than missing.
    for (const query of [...FILTERS.map((filter) => `${filter} | stats by (_version) count()`), ...GROUPS])
      expect(recordsIn(actual(query)), query).toEqual(recordsIn(expected(query)));
    const shown = 'msg:* | filter NOT _message:done | fields _message';
    for (const query of ['* | fields _time, _level, a, b, "é/"', shown, '* | field_names'])
      expect(rowsOf(query, lines), query).toEqual(rowsOf(query, plain));
    for (const word of ['red', 'green', 'lines', 'failed']) {
      const n = lines.filter((line) => line.includes(word)).length;
      expect(actual(`${word} | stats count() n`), word).toMatchObject({ rows: [{ n }] });
    }
  }

  const parsed = (line: string) => JSON.stringify(JSON.parse(line));
  const objects = fc.array(object, { minLength: 40, maxLength: 40 });

  test('JSON has the fields that JSON.parse gives it', async () => {
    await fc.assert(
      fc.property(objects, (lines) => {
        expectSameFields(lines, lines.map(parsed));
        const unpacked = (all: string[]) =>
          rowsOf(
            '* | unpack_json from p | filter NOT a:=1 | delete _*, p',
            all.map((p) => JSON.stringify({ p })),
          );
        expect(unpacked(lines)).toEqual(unpacked(lines.map(parsed)));
      }),
      OPTIONS,
    );
  });

  test('so has JSON in a string, in an envelope and after text', async () => {
    const wrappers = [
      ...Object.values(ENVELOPES),
      (line: string) => JSON.stringify(line),
      (line: string) => `${STAMP} INFO done ${line}`,
    ];
    const colourless = wrappers.filter((wrap) => wrap !== ENVELOPES['journald with colours']);
    await fc.assert(
      fc.property(objects, fc.nat(), (lines, first) => {
        const wrapped = (all: string[]) =>
          all.map((line, i) => {
            const wrap = colourless[(first + i) % colourless.length] as (
              line: string,
              time: string,
            ) => string;
            return wrap(line, STAMP);
          });
        expectSameFields(wrapped(lines), wrapped(lines.map(parsed)));
      }),
      OPTIONS,
    );
  });

  test('pairs have the last value of each key', async () => {
    const pairs = fc.array(fc.array(pair, { minLength: 1, maxLength: 30 }), { minLength: 40, maxLength: 40 });
    await fc.assert(
      fc.property(pairs, of(['', `${STAMP} WARN seen `]), (lines, header) => {
        const textOf = (line: Iterable<string[]>) =>
          header + Array.from(line, (one) => one.join('=')).join(' ');
        const lastOf = (line: [string, string][]) =>
          line.filter(([key], i) => !line.slice(i + 1).some(([later]) => later === key));
        const [actual, expected] = [blockOf(lines.map(textOf)), blockOf(lines.map(lastOf).map(textOf))];
        for (const query of [
          ...FILTERS.map((filter) => `${filter} | stats by (_version) count()`),
          ...GROUPS,
        ])
          expect(actual(query), query).toEqual(expected(query));
        const n = lines.map(textOf).filter((line) => line.includes('lines')).length;
        expect(actual('lines | stats count() n')).toMatchObject({ rows: [{ n }] });
      }),
      OPTIONS,
    );
  });

  const many = Array.from({ length: 300 }, (_, i) => `"k${i}":1`).join();
  test.for([
    ['a.b', '{"a.b":"old","a":{"b":"new"}}'],
    ['a.b', '{"a":{"c":1,"b":["old"]},"a.b":"new"}'],
    ['a.b', '{"a.b":"new","a":{"b":"old"},"a":{}}'],
    ['a', '{"a":"old","a":"new","a":"cut'],
    ['a', `{"a":"old",${many},"a":"new"}`],
    ['a', `{${'"a":"old",'.repeat(50_000)}"a":"new"}`],
    ['a', '{"a":"old","b":,"a":"new"}'],
    ['a', 'saved Order(a=old,a=new)'],
    ['a', `<28>1 ${STAMP} web1 shop 3 - [x@1 a="old"][y@1 a="new"] saved`],
    ['a', '<Event><Data Name="a">old</Data><Data Name="a">new</Data></Event>'],
    ['host', '2026/12/28 14:01:02 [error] 7#7: *1 failed, host: "old", host: "new"'],
  ] as const)('the last value counts (%#)', ([field, line]) => {
    const ask = blockOf([line]);
    const query = `old ${field}:=new NOT ${field}:old`;
    expect(ask(`${query} | stats by (${field}) count() n`)).toMatchObject({
      rows: [{ [field]: 'new', n: 1 }],
    });
  });

  test('a key is replaced at any distance from its repetition and from the end of the line', () => {
    const lines = Array.from({ length: 40 * 20 }, (_, n) => {
      const [between, after] = [' '.repeat(n % 40), ' '.repeat(n / 40)];
      return `{"a":"old",${between}"a":1${after}}`;
    });
    const ask = blockOf(lines);
    expect(ask('a:old | stats count() n')).toMatchObject({ rows: [{ n: 0 }] });
    expect(ask('a:1 | stats count() n')).toMatchObject({ rows: [{ n: lines.length }] });
  });

  // The larger objects overflow the hash table that all lines share.
  test.for([2, 500, 3000, 4500])('each of %i keys is replaced, but not by a key of another line', (count) => {
    const members = (value: number) => Array.from({ length: count }, (_, n) => `"k${n}":${value}`);
    const lines = [`{${members(1)},${members(2)}}`, `{${members(3)}}`];
    const expected = lines.map((line) => JSON.parse(line));
    expect(rowsOf('* | fields k*', lines).toSorted((a, b) => Number(a.k0) - Number(b.k0))).toEqual(expected);
  });

  test('an earlier level counts if the last value is none', () => {
    const line = '{"level":50,"a":{"b":1,"b":2},"level":"gold","msg":"x"}';
    const lines = [line, ...Object.values(ENVELOPES).map((wrap) => wrap(line, STAMP))];
    expect(blockOf(lines)('_level:error gold | stats by (_level) count() n')).toMatchObject({
      rows: [{ _level: 'error', n: lines.length }],
    });
  });

  test('a field of a wrapped line replaces the field that holds the line', () => {
    const ask = blockOf([
      ENVELOPES.vector?.('{"level":"error","message":"failed","user":"ann"}', STAMP) ?? '',
    ]);
    expect(ask('ann message:=failed NOT message:ann | stats by (message) count() n')).toMatchObject({
      rows: [{ message: 'failed', n: 1 }],
    });
  });
});
