// On random records and queries, the compiled matchers agree with the oracle.
import { setFlagsFromString } from 'node:v8';
import { candidatesFor, packItems } from '@mendlog/core';
import { termsIn } from '@mendlog/query';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { combined, damaged, intact, joined, of, RUNS, search, term } from './arbitraries.ts';
import { compiledFilter } from './column-search.ts';
import { OracleRecord, regexOf } from './search-oracle.ts';

// JavaScript's expressions are the oracle. The optimizer of Node.js 26 gets some wrong: after a few other texts,
// /(?:[^а-я]+?a\B|a)^|a/u finds nothing in "a".
setFlagsFromString('--no-regexp-optimization');

test.for(MATCHERS)(
  'matcher: agrees with the oracle ($kind, random records and queries)',
  async ({ matcher }) => {
    const values = fc.array(fc.oneof(intact, intact, damaged), { minLength: 1, maxLength: 30, size: 'max' });
    let [matched, tried] = [0, 0];
    await fc.assert(
      fc.property(
        values,
        fc.array(search, { minLength: 1, maxLength: 12, size: 'max' }),
        (values, searches) => {
          const frames = values.map((value) => frameOf(value));
          const records = values.map((value) => new OracleRecord(value));
          for (const { query } of searches) {
            // In a line that is not JSON, a phrase with a colour code may be found only in a detected field.
            const hasFields = termsIn({ filter: query, pipes: [] }).some(
              (term) => 'field' in term || (term.kind === 'text' && term.text.includes('\x1b')),
            );
            const known = [...records.entries()].filter(([, { isJson }]) => isJson || !hasFields);
            const expected = known.filter(([, record]) => record.matches(query));
            const { positions } = compiledFilter(matcher, query).match(packItems('p', frames));
            expect(known.filter(([position]) => positions.includes(position))).toEqual(expected);
            matched += expected.length;
            tried += known.length;
          }
        },
      ),
      RUNS,
    );
    expect(matched / tried).toBeGreaterThan(0.1);
    expect(matched / tried).toBeLessThan(0.9);
  },
);

test.for(MATCHERS)('matcher: a match has the tokens that its query requires ($kind)', async ({ matcher }) => {
  const values = fc.array(fc.oneof(intact, intact, damaged), { minLength: 1, maxLength: 30, size: 'max' });
  const queries = fc.array(combined(term), { minLength: 1, maxLength: 60, size: 'max' });
  let [kept, skipped] = [0, 0];
  await fc.assert(
    fc.property(values, queries, (values, queries) => {
      const frames = values.map((value) => frameOf(value));
      const tokens = frames.map((frame) => matcher.summarize(packItems('p', [frame])).tokens);
      for (const query of queries) {
        const compiled = compiledFilter(matcher, query);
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
    const { tokens, times } = matcher.summarize(frames);
    expect(times).toEqual({ fromMs: 1_700_000_000_000, toMs: 1_700_000_000_000 });
    expect([...tokens]).toMatchInlineSnapshot(`
      [
        2644701275,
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

test.for(MATCHERS)(
  'matcher: regular expressions agree with those of JavaScript ($kind)',
  async ({ matcher }) => {
    const lines = await fc.sample(joined(of([...'aaabAB1 .\n-éÉяЯ😀']), 0, 7), { ...RUNS, numRuns: 100 });
    const frames = lines.map((line) => frameOf(line));
    await fc.assert(
      fc.property(expression, fc.boolean(), (source, ignoresCase) => {
        const { positions } = compiledFilter(matcher, {
          kind: 'regex',
          source,
          ignoresCase,
          offset: 0,
        }).match(packItems('p', frames));
        const regex = regexOf(source, ignoresCase);
        expect([...positions].map((position) => lines[position])).toEqual(
          lines.filter((line) => regex.test(line)),
        );
      }),
      { ...RUNS, numRuns: 4 * RUNS.numRuns },
    );
  },
);
