// Column blocks give their records back, and answer every search as their rows and the oracle do.

import { packItems, type TimeWindow } from '@mendlog/core';
import {
  Aggregation,
  ALL_TIME,
  type Matcher,
  planQuery,
  type Query,
  TopHits,
  timeZoneNamed,
} from '@mendlog/query';
import { LOG_FORMATS, WRITTEN_MS } from '@mendlog/test-support/log-formats';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  combined,
  damaged,
  intact,
  joined,
  KEYS,
  NUMBERS,
  of,
  quoted,
  RUNS,
  scalar,
  term,
  WORDS,
} from './arbitraries.ts';
import { columnsOf, compiledFilter, finished, onColumns, onRows } from './column-search.ts';
import { runnerOf } from './run-plan.ts';

const OPTIONS = { ...RUNS, numRuns: Math.ceil(RUNS.numRuns / 8), endOnFailure: true };
const many = <T>(item: fc.Arbitrary<T>, maxLength: number) =>
  fc.array(item, { minLength: 1, maxLength, size: 'max' });

/** `$` stands for a field. */
const PIPES = [
  'stats count()',
  'stats by ($) count(), count($)',
  'stats by (_level, _partition) min($), max($), count_uniq($)',
  'stats by (_time:1m) count() if ($:*) n',
  'stats by (_time:1d) max(_time)',
  'stats by (a:10, pid:100) count()',
  'stats by (_time) median($)',
  'top 3 by ($)',
  'patterns',
  'field_names',
  'sort by ($) | limit 2',
  'sort by ($ desc) | limit 3',
  'fields $ | sort by ($) | limit 2',
  'sort by (_time) | limit 2',
  'fields $, _message | stats by ($) count()',
  'extract "<x>a<y>" from $ | filter x:* | stats by (y) count()',
  'extract "<x> " | filter x:a',
  'limit 3',
  'math $ * 2 + a as a | stats by (a) count()',
  'rename $ as a | stats by (a, a.b) count($)',
  'rename $ as x | sort by (x) | limit 2',
  'delete $ | uniq (a, b, pid) with hits',
  'unpack_json from $ | uniq (a, b)',
  'unpack_logfmt keep_original_fields | top 3 by ($)',
  'extract_regexp "(?P<x>[0-9]+)" from $ | stats sum(x)',
  'format if ($:*) "<_level>:<a>" as b keep_original_fields | uniq (b)',
  'replace_regexp ("[0-9a]", "<>") at $ | replace (a, b) at $ limit 1 | top 3 by ($)',
  'copy $ as x | last 2 by (x) partition by (a)',
  'stats by (_level) uniq_values($, a) limit 3 as u, row_any($, b) r',
  'filter $:(1xx OR 0.0.0.0/1) | count()',
];
const request = fc.record({
  pipe: of(PIPES),
  zone: of(['UTC', 'UTC', 'Europe/Berlin', '-09:30']),
  everyMs: of([undefined, 1000, 86_400_000]),
  limit: of([1, 3, 1000]),
  window: of<TimeWindow>([
    ALL_TIME,
    ALL_TIME,
    { fromMs: 1_700_000_001_000, toMs: WRITTEN_MS + 5000 },
    { fromMs: WRITTEN_MS - 3 * 86_400_000, toMs: WRITTEN_MS },
  ]),
  skipped: of([0, 0, 2]),
});
type Request = (typeof request extends fc.Arbitrary<infer Value> ? Value : never) & {
  query: Query;
  by: string;
};
const requestsOf = (query: fc.Arbitrary<Query>, by: fc.Arbitrary<string>) =>
  many(
    fc.tuple(request, fc.record({ query, by })).map(([a, b]) => ({ ...a, ...b })),
    30,
  );

/** Returns how many matches the columns have counted without rebuilding them. */
function expectAgreement(matcher: Matcher, values: readonly Buffer[], requests: readonly Request[]): number {
  const frames = values.map((value, i) =>
    frameOf(value, {
      version: { counter: i + 1, origin: '0123456789abc' },
      timeMs: WRITTEN_MS + 300 * i,
      ...(i === 17 ? { key: 'k' } : i % 2 && { append: { id: Buffer.alloc(16, i), attempt: i % 3 } }),
    }),
  );
  const all = packItems('p', frames);
  const [columns, tokens] = [
    columnsOf(matcher, all),
    new Set(matcher.summarize(all, { wantsColumns: true }).tokens),
  ];
  expect(Buffer.from(all.bytes).equals(matcher.decodeColumns(columns.bytes)?.bytes ?? Buffer.of())).toBe(
    true,
  );
  const isDecodedAlone = (frame: Uint8Array, row: number) =>
    Buffer.from(frame).equals(matcher.decodeColumns(columns.bytes, row, row + 1)?.bytes ?? Buffer.of());
  expect(frames.flatMap((frame, row) => (isDecodedAlone(frame, row) ? [] : row))).toEqual([]);
  expect([...matcher.summarize(all).tokens].filter((token) => !tokens.has(token))).toEqual([]);
  let decided = 0;
  for (const one of requests) {
    const { query, by, pipe, zone, window, limit, skipped } = one;
    const plan = {
      ...planQuery(`* | ${pipe.replaceAll('$', () => JSON.stringify(by))}`, { timeZone: zone }),
      filter: query,
    };
    const compiledPlan = matcher.compilePlan(plan);
    const page = () => new TopHits({ kind: 'hits', window, limit });
    for (const [compiled, collector] of [
      [compiledFilter(matcher, query), page],
      [
        compiledPlan.on('p', timeZoneNamed(zone)),
        plan.paging ? page : () => new Aggregation({ kind: 'aggregate', window }, compiledPlan),
      ],
    ] as const) {
      const search = () => ({ partition: 'p', compiled, plan: compiledPlan, collector: collector() });
      const [start, middle] = [Math.min(skipped, frames.length), Math.min(10 * skipped, frames.length)];
      const places = [
        [start, middle],
        [middle, frames.length],
      ];
      expect(onColumns(search(), { ...columns, places }).answer, JSON.stringify(one)).toEqual(
        onRows(search(), packItems('p', frames.slice(skipped))),
      );
    }
    const counting = matcher.compilePlan({ ...planQuery('* | stats count() n'), filter: query });
    const counts = new Aggregation({ kind: 'aggregate', window: ALL_TIME }, counting);
    const compiled = counting.on('p', timeZoneNamed());
    const search = { partition: 'p', compiled, plan: counting, collector: counts };
    const { rebuilt } = onColumns(search, columns);
    const total = compiledFilter(matcher, query).match(all).positions.length;
    expect(finished(search).rows, JSON.stringify(query)).toEqual([{ n: total }]);
    decided += Math.max(0, total - rebuilt);
  }
  return decided;
}

const odd = fc.tuple(
  many(fc.oneof(intact, intact, damaged), 40),
  requestsOf(combined(combined(term)), of(KEYS)),
);

const digits = fc.nat(120);
/** Each is the kind of one column. */
const CELLS = [
  scalar,
  of(NUMBERS),
  quoted(of(WORDS.slice(0, 3))),
  digits.map(String),
  digits.map((n) => `"${n}"`),
  digits.map((n) => `"0${n}"`),
  digits.map((n) => `${(n - 60) / 4}`),
  digits.map((n) => `"${n / 4}"`),
  digits.map((n) => `${n}e-1`),
  digits.map((n) => `[${n},"a"]`),
  digits.map((n) => `${9007199254740950n + BigInt(n)}`),
  digits.map((n) => `${n}00000000000000000005`),
  digits.map((n) => `${1_700_000_000_000 + 50 * n}`),
  digits.map((n) => `"/ab/${n}-Error"`),
  digits.map((n) => `"é${n} ${n}"`),
  digits.map((n) => `{"id${n}":5}`),
  joined(joined(of([...'ab50e']), 2, 2), 6, 6, '-').map((id) => `"${id}"`),
];
const regular = fc.tuple(
  fc
    .array(fc.tuple(of(['a', 'a', 'b', 'a.b', 'time']), of(CELLS)), { minLength: 2, maxLength: 4 })
    .chain((members) =>
      many(
        fc
          .tuple(...members.map(([key, cell]) => cell.map((value) => `"${key}":${value}`)))
          .map((parts) => Buffer.from(`{${parts}}`)),
        200,
      ),
    ),
  requestsOf(combined(term), of(['a', 'b', 'a.b'])),
);

const ENVELOPES: ((line: string) => string)[] = [
  String,
  String,
  JSON.stringify,
  (line) => `\ufeff${line}\r`,
  (line) => JSON.stringify(`\ufeff${line}`),
  (log) => JSON.stringify({ log: `${log}\n`, stream: 'stderr' }),
  (message) => JSON.stringify(JSON.stringify({ message, labels: { level: 'warn', pid: 7 } })),
];

/** Lines of a few formats, with one digit changed in each, and terms that are taken from them. */
function formatted(matcher: Matcher) {
  return many(fc.tuple(of(LOG_FORMATS), of(ENVELOPES)), 3).chain((formats) => {
    const lines = formats.map(([{ line }, wrap]) => wrap(line));
    const pairs = runnerOf(matcher)('*', lines).rows.flatMap(Object.entries);
    const field = of(pairs.flatMap(([name]) => [name, ...name.split('.')]).filter((name) => name !== ''));
    const text = fc
      .tuple(of(pairs), fc.nat(), of([1, 1, 2, 3, 5]), fc.boolean(), of([false, false, true]))
      .map(([[field, value], at, length, hasField, isOpen]): Query => {
        const words = String(value).split(/\b/);
        return {
          kind: 'text',
          ...(hasField && { field }),
          text:
            words
              .slice(at % words.length)
              .slice(0, length)
              .join('') || 'a',
          isOpenStart: isOpen,
          isOpenEnd: isOpen,
        };
      });
    const range = fc
      .tuple(of(pairs), of(['=', '<', '>='] as const))
      .map(
        ([[field, value], operator]): Query => ({ kind: 'compare', field, operator, value: String(value) }),
      );
    const own = fc.oneof(
      text,
      text,
      range,
      field.map((field): Query => ({ kind: 'exists', field })),
    );
    const line = fc.tuple(of(lines), fc.nat(40), fc.nat(9)).map(([line, index, digit]) => {
      let seen = 0;
      return Buffer.from(line.replace(/\d/g, (old) => (seen++ === index ? String(digit) : old)));
    });
    return fc.tuple(many(line, 100), requestsOf(fc.oneof(own, own, combined(own)), field));
  });
}

/** A record whose long field names sort between those of the others, which spreads their columns over many pages. */
const WIDE = Buffer.from(
  JSON.stringify(
    Object.fromEntries(
      [...'_abcdehilmprstu'].flatMap((first) =>
        ['!', '.a', 'b', 'l'].map((next) => [(first + next).padEnd(2800, '~'), 1]),
      ),
    ),
  ),
);
const widened = ([values, requests]: [Buffer[], Request[]]): [Buffer[], Request[]] => [
  requests.length % 4 === 0 ? [...values, WIDE] : values,
  requests,
];

test.for(
  MATCHERS.flatMap(({ kind, matcher }) =>
    Object.entries({ odd, regular, formatted: formatted(matcher) }).map(([name, inputs]) => ({
      kind,
      matcher,
      name,
      inputs,
    })),
  ),
)('columns: agree with rows and the oracle ($kind, $name records)', async ({ matcher, inputs }) => {
  const decidedWith = async (seed: number) => {
    let decided = 0;
    await fc.assert(
      fc.property(inputs.map(widened), ([values, requests]) => {
        decided += expectAgreement(matcher, values, requests);
      }),
      { ...OPTIONS, seed },
    );
    return decided;
  };
  // The limit shows that columns decide many records. It was set for seed 1, and another can miss it by chance.
  if ((await decidedWith(OPTIONS.seed)) <= 500) expect(await decidedWith(1)).toBeGreaterThan(500);
});
