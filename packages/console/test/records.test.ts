// How the console lists and formats records, without a browser. tests/system/console-*.test.ts drive the pages.
import { highlightTerms, parseFilter } from '@mendlog/query';
import { expect, test } from 'vitest';
import { highlighterOf, lineOf, visible } from '../src/records/highlight.ts';
import {
  type Entry,
  NO_RECORDS,
  type RecordList,
  withArrivals,
  withOlder,
  withoutTrimmed,
} from '../src/records/list.ts';
import { FIELDS_MAX, fieldsOf, valueIn } from '../src/records/value.ts';

const entry = (id: number, rest: Partial<Entry> = {}): Entry => ({
  partitionId: 'app',
  id,
  version: `${id}-0000000000001`,
  timeMs: 0,
  ...rest,
});
const countdown = (from: number, to: number) => Array.from({ length: from - to + 1 }, (_, i) => from - i);
const entries = (from: number, to: number) => countdown(from, to).map((id) => entry(id));
const idsOf = ({ records }: RecordList) => records.map(({ id }) => id);
const fieldsIn = (message: string) => fieldsOf(valueIn(entry(1, { message })));

test('list: arrivals are sorted in once, and one beyond the end is kept apart', () => {
  const page = withOlder(NO_RECORDS, { records: [entry(7), entry(5)], next: 'cursor' });
  const list = withArrivals(page, [entry(6), entry(8), entry(7), entry(6)]);
  expect([idsOf(list), list.next, list.late]).toEqual([[8, 7, 6, 5], 'cursor', []]);
  expect(withArrivals(list, [entry(2)])).toMatchObject({ records: list.records, late: [entry(2)] });
});

test('list: cutting the old end forgets the cursor, and cutting the new end is announced', () => {
  const page = withOlder(NO_RECORDS, { records: entries(300, 201), next: 'cursor' });
  const followed = withArrivals(page, entries(2600, 301));
  expect([idsOf(followed), followed.next, followed.hasOlder]).toEqual([
    countdown(2600, 2101),
    undefined,
    true,
  ]);
  const loaded = withOlder(followed, { records: entries(2101, 1) });
  expect([idsOf(loaded), loaded.hasNewer, loaded.hasOlder]).toEqual([countdown(2000, 1), true, false]);
});

test('list: nothing is older than a trimmed record, except in a search', () => {
  const hasOlder = (records: Entry[], trimmedTo: number) =>
    withoutTrimmed(withOlder(NO_RECORDS, { records, next: 'cursor' }), trimmedTo).hasOlder;
  const hits = [entry(9, { eventTimeMs: 2 }), entry(5, { eventTimeMs: 1 })];
  expect([hasOlder(entries(9, 5), 3), hasOlder(entries(9, 5), 5), hasOlder(hits, 5)]).toEqual([
    true,
    false,
    true,
  ]);
});

test('list: large values are bounded by their size', () => {
  const message = 'x'.repeat(1_000_000);
  const large = countdown(100, 1).map((id) => entry(id, { message }));
  expect(idsOf(withArrivals(NO_RECORDS, large))).toEqual(countdown(100, 69));
  expect(idsOf(withOlder(NO_RECORDS, { records: large }))).toEqual(countdown(32, 1));
});

test.each([
  [{ message: '12345678901234567890' }, 'number', '12345678901234567890'],
  [{ message: '"42"' }, 'string', '42'],
  [{ message: 'null' }, 'null', 'null'],
  [{ message: ' {"a": 1.0}' }, 'object', ' {"a": 1.0}'],
  [{ message: '"quoted" text' }, 'text', '"quoted" text'],
  [{ message: 'deleted' }, 'text', 'deleted'],
  [{ message: '' }, 'text', ''],
  [{ deleted: true as const }, 'deleted', ''],
  [{ messageBase64: btoa('caf\xe9 \\') }, 'bytes', 'caf\\xe9 \\x5c'],
])('value: %j has the type %s', (stored, type, text) => {
  expect(valueIn(entry(1, stored))).toEqual({ type, text });
});

test('fields: digits and order are kept', () => {
  const json = String.raw`{"c":1e400, "2":-0, "b":1.10, "a\"":{"e":{ },"l":[[],{"s":"{\"x,"},true]},"__proto__":null}`;
  expect(fieldsIn(json).map(({ label, name, type, text }) => [label, name, type, text])).toEqual([
    ['c', 'c', 'number', '1e400'],
    ['2', '2', 'number', '-0'],
    ['b', 'b', 'number', '1.10'],
    ['a".e', 'a".e', 'object', '{ }'],
    ['a".l[0]', 'a".l', 'array', '[]'],
    ['a".l[1].s', 'a".l.s', 'string', '{"x,'],
    ['a".l[2]', 'a".l', 'boolean', 'true'],
    ['__proto__', '__proto__', 'null', 'null'],
  ]);
  expect(fieldsIn(JSON.stringify('{"n":9007199254740993}'))).toMatchObject([{ text: '9007199254740993' }]);
});

test.for([
  [String.raw`{"a":1,"b":2,"\u0061":3}`, 'b=2 a=3'],
  ['{"a":{"b":1,"c":2},"a":{"c":3}}', 'a.c=3'],
  ['{"a":[{"b":1,"b":2},{"b":3}]}', 'a[0].b=2 a[1].b=3'],
  ['{"a.b":[1],"a":{"b":2,"c":3},"a.c":4}', 'a.b=2 a.c=4'],
  [`{"a":[${'1,'.repeat(2 * FIELDS_MAX)}1],"a":2}`, 'a=2'],
] as const)('fields: a repeated key has its last value (%#)', ([json, expected]) => {
  const shown = fieldsIn(json).map(({ label, text }) => `${label}=${text}`);
  expect(shown.join(' ')).toBe(expected);
});

test('fields: the widest, deepest and most escaped values are bounded', () => {
  expect(fieldsIn(`[${'1,'.repeat(500_000)}1]`)).toHaveLength(FIELDS_MAX + 1);
  expect(fieldsIn(`${'['.repeat(500_000)}1${']'.repeat(500_000)}`)).toEqual([]);
  expect(fieldsIn(JSON.stringify(['\n'.repeat(500_000)]))[0]?.text).toHaveLength(500_000);
});

function line(message: string, query: string): string {
  const pieces = lineOf(message, fieldsIn(message), highlighterOf(highlightTerms(parseFilter(query))));
  return pieces.map(({ text, kind }) => (kind === 'match' ? `<${text}>` : text)).join('');
}

test('line: a field term is marked only in its field, and a negated term nowhere', () => {
  expect(line('{"a":"x y", "b":"x y z", "n":[5]}', 'a:x Y NOT z n:=5')).toBe(
    '{"a":"<x> <y>", "b":"x <y> z", "n":[<5>]}',
  );
});

test('line: a long value is cut around its first match', () => {
  const long = `${'a '.repeat(5000)}needle${' b'.repeat(5000)}`;
  expect(line(long, 'needle')).toMatch(/^…(a ){30}<needle>( b){207}…$/);
  expect(line(long, '')).toMatch(/^(a ){240}…$/);
});

test('visible: control characters and direction overrides are spelled out', () => {
  expect(visible('\u001b[1m\r\n\tgpj.\u202eexe 👩‍💻')).toBe('⟨U+001B⟩[1m⟨U+000D⟩\n\tgpj.⟨U+202E⟩exe 👩‍💻');
});
