// Random records and queries. Both are drawn from one small vocabulary, so that matches and near misses are common.

import type { Query } from '@mendlog/query';
import { ARRIVAL_MS } from '@mendlog/test-support/matchers';
import { SEED, scaled } from '@mendlog/test-support/seed';
import * as fc from 'fast-check';

export const RUNS = {
  seed: SEED,
  numRuns: scaled(250),
};
export const WORDS = [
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
  '#012',
  '#033[31m',
  '{"',
  '{\\"',
  '\\u0061',
  ' '.repeat(13),
  '":5',
  '=',
];
export const NUMBERS = [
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
export const KEYS = ['a', 'b', 'ab', 'A', 'a.b', 'b.a', 'é', 'a/b', 'a"', 'time', 'timestamp', '@timestamp'];

export const of = <T>(values: readonly T[]) => fc.constantFrom(...values);
export const joined = (part: fc.Arbitrary<string>, minLength: number, maxLength: number, separator = '') =>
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
export const quoted = (source: fc.Arbitrary<string>) =>
  fc.tuple(source, of(SPELLINGS)).map(([value, spell]) => spell(value));

export const scalar = fc.oneof(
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
export const intact = fc.oneof(line, quoted(line)).map((value) => Buffer.from(value));
/** Cut short, or with one byte replaced. */
export const damaged = fc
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
export const term: fc.Arbitrary<Query> = fc.oneof(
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
export const combined = (operand: fc.Arbitrary<Query>): fc.Arbitrary<Query> =>
  fc.oneof(
    { weight: 3, arbitrary: term },
    fc.record({ kind: of(['not'] as const), operand }),
    fc.record({ kind: of(['and', 'or'] as const), operands: fc.array(operand, { maxLength: 3 }) }),
  );
const instant = of([-Infinity, 1_700_000_000_000, ARRIVAL_MS, 1_700_000_002_000, Infinity]);
export const search = fc.record({
  query: combined(combined(term)),
  window: fc.option(fc.record({ fromMs: instant, toMs: instant }), { nil: undefined, freq: 2 }),
});
