// On random records and queries, the compiled matchers agree with the oracle. Both are drawn from one small
// vocabulary, so that matches and near misses are common. SEARCH_SEED and SEARCH_RUNS explore further.
import { candidatesFor, packItems, type Query } from '@mendlog/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ARRIVAL_MS, frameOf, MATCHERS } from './matchers.js';
import { OracleRecord } from './search-oracle.js';

const RUNS = { seed: Number(process.env.SEARCH_SEED ?? 1), numRuns: Number(process.env.SEARCH_RUNS ?? 250) };
const WORDS = [
  'a',
  'B',
  'n',
  'ab',
  'Error',
  'é',
  'É',
  'Σ',
  'ς',
  'k',
  '\u212a',
  '错',
  '𐐀',
  '𐐨',
  '5',
  '50',
  '_',
  'null',
];
const MARKS = [
  ' ',
  '\n',
  '\t',
  '"',
  '\\',
  '/',
  '.',
  '-',
  ':',
  '😀',
  '\x1b',
  '\x1b[1;31m',
  '{"',
  '{\\"',
  '\\u0061',
  ' '.repeat(13),
  '":5',
];
const NUMBERS = [
  '0',
  '-0',
  '5',
  '50',
  '5e1',
  '5.0',
  '-5',
  '0.05',
  '5E-2',
  '9007199254740993',
  '9007199254740992',
];
const TIMES = [
  '1700000000',
  '1700000000.5',
  '1700000001000',
  '1700000002000999',
  '1700000003000999999',
  '1.7e9',
];
const DATES = [
  '2023-11-14T22:13:21.5Z',
  '2023-11-15 00:13:22,123456+02:00',
  '2023-11-14',
  '2023-02-29T00:00Z',
];
const KEYS = ['a', 'b', 'ab', 'A', 'a.b', 'b.a', 'é', 'a/b', 'a"', 'time', 'timestamp', '@timestamp'];

const of = <T>(values: readonly T[]) => fc.constantFrom(...values);
const joined = (part: fc.Arbitrary<string>, minLength: number, maxLength: number, separator = '') =>
  fc.array(part, { minLength, maxLength }).map((parts) => parts.join(separator));
const text = joined(of([...WORDS, ...MARKS]), 0, 8);
const unicodeEscape = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** The ways in which JSON writers spell a string. */
const SPELLINGS: readonly ((value: string) => string)[] = [
  ...Array.from({ length: 6 }, () => (value: string) => JSON.stringify(value)),
  (value) => JSON.stringify(value).replaceAll('/', '\\/'),
  (value) => JSON.stringify(value).replace(/[^ -~]/g, unicodeEscape),
  (value) => `"${value.replace(/[^b-z ]/g, unicodeEscape)}"`,
];
const quoted = (source: fc.Arbitrary<string>) =>
  fc.tuple(source, of(SPELLINGS)).map(([value, spell]) => spell(value));

const scalar = fc.oneof(
  quoted(text),
  quoted(of([...WORDS, ...NUMBERS, ...TIMES, ...DATES])),
  of([...NUMBERS, ...TIMES, 'null', 'true', 'NaN']),
);
const objectOf = (value: fc.Arbitrary<string>) =>
  joined(
    fc.tuple(quoted(of(KEYS)), of([':', ':', ': ', ' :']), value).map((parts) => parts.join('')),
    0,
    4,
    ',',
  ).map((members) => `{${members}}`);
const arrayOf = (value: fc.Arbitrary<string>) => joined(value, 0, 3, ', ').map((items) => `[${items}]`);
const nested = (inner: fc.Arbitrary<string>) => fc.oneof(scalar, scalar, objectOf(inner), arrayOf(inner));
const object = objectOf(nested(nested(scalar)));
const enveloped = fc.oneof(
  objectOf(quoted(object)),
  object.map((json) => `stderr F ${json}`),
);
const line = fc.oneof(object, object, object, text, arrayOf(scalar), enveloped);
const intact = fc.oneof(line, quoted(line)).map((value) => Buffer.from(value));
/** Cut short, or with one byte replaced. */
const damaged = fc
  .tuple(intact, fc.nat(200), of([undefined, 0xff, 0xc3, 0x80, 0x22, 0x5c, 0x7d, 0]))
  .map(([bytes, index, byte]) => {
    const at = index % (bytes.length || 1);
    return byte === undefined
      ? bytes.subarray(0, at)
      : Buffer.from(bytes).fill(byte, at, Math.min(at + 1, bytes.length));
  });

const field = of([...KEYS, 'a', 'a', 'b', 'a.a', 'a.b.a']);
const scope = fc.oneof(fc.constant({}), fc.record({ field }));
const isOpen = of([false, false, true]);
const phrase = fc.oneof(of(WORDS), of(NUMBERS), joined(of([...WORDS, ...MARKS]), 1, 2));
const source = joined(
  of(['a', 'Error', 'é', '.', '\\d+', '\\w', '[^a]', '(B|5)', 'n?', '\\/', '^', '$']),
  1,
  3,
);
const term: fc.Arbitrary<Query> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.tuple(scope, phrase, isOpen, isOpen).map(([where, text, isOpenStart, isOpenEnd]) => ({
      kind: 'text' as const,
      ...where,
      text,
      isOpenStart,
      isOpenEnd,
    })),
  },
  fc.tuple(scope, source, fc.boolean()).map(([where, source, ignoresCase]) => ({
    kind: 'regex' as const,
    ...where,
    source,
    ignoresCase,
    offset: 0,
  })),
  fc.record({ kind: of(['exists'] as const), field }),
  fc.record({
    kind: of(['compare'] as const),
    field,
    operator: of(['='] as const),
    value: of([...WORDS, ...NUMBERS, '']),
    isQuoted: fc.boolean(),
  }),
  fc.record({
    kind: of(['compare'] as const),
    field,
    operator: of(['<', '<=', '>=', '>'] as const),
    value: of([...NUMBERS, ...DATES, 'a']),
  }),
);
const combined = (operand: fc.Arbitrary<Query>): fc.Arbitrary<Query> =>
  fc.oneof(
    { weight: 3, arbitrary: term },
    fc.record({ kind: of(['not'] as const), operand }),
    fc.record({ kind: of(['and', 'or'] as const), operands: fc.array(operand, { maxLength: 3 }) }),
  );
const instant = of([-Infinity, 1_700_000_000_000, ARRIVAL_MS, 1_700_000_002_000, Infinity]);
const search = fc.record({
  query: combined(combined(term)),
  fields: fc.array(field, { maxLength: 2 }),
  window: fc.option(fc.record({ fromMs: instant, toMs: instant }), { nil: undefined, freq: 2 }),
  wantsSpan: fc.boolean(),
});

test.for(MATCHERS)('matcher: agrees with the oracle ($kind, random records and queries)', ({ matcher }) => {
  const values = fc.array(fc.oneof(intact, intact, damaged), { minLength: 1, maxLength: 30, size: 'max' });
  let [matched, tried] = [0, 0];
  fc.assert(
    fc.property(
      values,
      fc.array(search, { minLength: 1, maxLength: 12, size: 'max' }),
      (values, searches) => {
        const frames = values.map((value) => frameOf(value));
        const records = values.map((value, position) => {
          const record = new OracleRecord(value);
          return { record, position, timeMs: ARRIVAL_MS, nanos: 0, ...record.time() };
        });
        const times = records.flatMap(({ timeMs, nanos }) => [timeMs, timeMs + Math.sign(nanos)]);
        for (const { query, fields, window, wantsSpan } of searches) {
          const expected = records
            .filter(
              ({ timeMs }) => window === undefined || (timeMs >= window.fromMs && timeMs <= window.toMs),
            )
            .filter(({ record }) => record.matches(query));
          const found = matcher.compile(query, fields).match(packItems('p', frames), { window, wantsSpan });
          expect({
            ...found,
            positions: [...found.positions],
            timesMs: [...found.timesMs],
            nanos: [...found.nanos],
          }).toEqual({
            positions: expected.map(({ position }) => position),
            timesMs: expected.map(({ timeMs }) => timeMs),
            nanos: expected.map(({ nanos }) => nanos),
            values: fields.map((name) => expected.map(({ record }) => record.field(name))),
            span: wantsSpan ? { fromMs: Math.min(...times), toMs: Math.max(...times) } : undefined,
          });
          matched += expected.length;
          tried += records.length;
        }
      },
    ),
    RUNS,
  );
  expect(matched / tried).toBeGreaterThan(0.1);
  expect(matched / tried).toBeLessThan(0.9);
});

test.for(MATCHERS)('matcher: a match has the tokens that its query requires ($kind)', ({ matcher }) => {
  const values = fc.array(fc.oneof(intact, intact, damaged), { minLength: 1, maxLength: 30, size: 'max' });
  const queries = fc.array(combined(term), { minLength: 1, maxLength: 60, size: 'max' });
  let [kept, skipped] = [0, 0];
  fc.assert(
    fc.property(values, queries, (values, queries) => {
      const frames = values.map((value) => frameOf(value));
      const tokens = frames.map(
        (frame) => matcher.summarize(packItems('p', [frame]), { findsRare: false }).tokens,
      );
      for (const query of queries) {
        const compiled = matcher.compile(query);
        const passes = (has: Uint32Array) =>
          candidatesFor(compiled.requiredTokens(), [has], (hash, left) => (has.includes(hash) ? left : []))
            .length > 0;
        const { positions } = compiled.match(packItems('p', frames));
        expect([...positions].filter((position) => !passes(tokens[position] as Uint32Array))).toEqual([]);
        if (!passes(new Uint32Array())) kept += positions.length;
        skipped += tokens.filter((has) => !passes(has)).length;
      }
    }),
    RUNS,
  );
  expect(Math.min(kept, skipped)).toBeGreaterThan(20);
});

test.for(MATCHERS)(
  'matcher: the hashes of tokens, which filters store, never change ($kind)',
  ({ matcher }) => {
    const frames = packItems('p', [frameOf('{"time":1700000000000,"msg":"Upstream_TIMEOUT at\\nline 42"}')]);
    const { tokens, times } = matcher.summarize(frames, { findsRare: true });
    expect(times).toEqual({ fromMs: 1_700_000_000_000, toMs: 1_700_000_000_000 });
    expect([...tokens]).toMatchInlineSnapshot(`
      [
        2644701275,
        2738510165,
        988594894,
        632778809,
        3754905917,
        2591369611,
      ]
    `);
  },
);

const atom = of([
  ...[
    'a',
    'b',
    'B',
    'é',
    'Я',
    '😀',
    ' ',
    '.',
    '\\.',
    '\\n',
    '\\x61',
    '\\u00e9',
    '\\d',
    '\\D',
    '\\w',
    '\\W',
    '\\s',
    '\\S',
  ],
  ...['[ab]', '[^a]', '[^B\\d]', '[A-Z]', '[А-Я]', '[^а-я]', '[a-]', '[\\W1]'],
]);
const repeated = (part: fc.Arbitrary<string>) =>
  fc
    .tuple(part, of(['', '', '', '*', '+', '?', '+?', '{2}', '{0,2}', '{2,}', '{0}']))
    .map((parts) => parts.join(''));
const choice = (part: fc.Arbitrary<string>) =>
  joined(joined(fc.oneof(repeated(part), repeated(atom), of(['^', '$', '\\b', 'a\\B'])), 1, 4), 1, 2, '|');
const expression = choice(choice(atom).map((inner) => `(?:${inner})`));

test.for(MATCHERS)('matcher: regular expressions agree with those of JavaScript ($kind)', ({ matcher }) => {
  const lines = fc.sample(joined(of([...'aaabAB1 .\n-éÉяЯ😀']), 0, 7), { ...RUNS, numRuns: 100 });
  const frames = lines.map((line) => frameOf(line));
  fc.assert(
    fc.property(expression, fc.boolean(), (source, ignoresCase) => {
      const { positions } = matcher
        .compile({ kind: 'regex', source, ignoresCase, offset: 0 })
        .match(packItems('p', frames));
      const regex = new RegExp(source, ignoresCase ? 'iu' : 'u');
      expect([...positions].map((position) => lines[position])).toEqual(
        lines.filter((line) => regex.test(line)),
      );
    }),
    { ...RUNS, numRuns: 4 * RUNS.numRuns },
  );
});
