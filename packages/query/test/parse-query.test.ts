import { MendlogError } from '@mendlog/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { highlightPattern, highlightTerms } from '../src/filters/highlight.ts';
import { noMatchHint } from '../src/filters/no-match-hint.ts';
import { QUERY_LIMITS, type Query } from '../src/filters/query.ts';
import { fieldEquals } from '../src/filters/query-reader.ts';
import { parseFilter } from '../src/pipes/parse-pipeline.ts';

const raw = String.raw;

function shown(query: Query): string {
  if (query.kind === 'not') return `not(${shown(query.operand)})`;
  if ('operands' in query) return `${query.kind}(${query.operands.map(shown).join(' ')})`;
  const field = query.field ?? '';
  if (query.kind === 'range') return `${field}[${query.low} ${query.high}]`;
  if (query.kind === 'among' || query.kind === 'subquery') return `${field} ${query.kind}`;
  if (query.kind === 'exists') return `${field}?`;
  if (query.kind === 'compare') return `${field}${query.operator}'${query.value}'`;
  if (query.kind === 'regex') return `${field}/${query.source}/${query.ignoresCase ? 'i' : ''}`;
  return `${field}${query.isOpenStart ? '*' : ''}'${query.text}'${query.isOpenEnd ? '*' : ''}`;
}

test.for([
  [' ', 'and()'],
  ['*', 'and()'],
  ['level:>=50 "a b" NOT req.method:GET', "and(level>='50' 'a b' not(req.method'GET'))"],
  ['_exists_:a.b NOT _exists_:(c OR d)', 'and(a.b? not(or(c? d?)))'],
  ['a OR b c AND d', "or('a' and('b' 'c' 'd'))"],
  ['(a || b) && !c -d +e', "and(or('a' 'b') not('c') not('d') 'e')"],
  ['ORDER NOTE not found', "and('ORDER' 'NOTE' 'not' 'found')"],
  [raw`a* *b* "c d"* "e*" f\*`, "and('a'* *'b'* 'c d'* 'e*' 'f*')"],
  ['n:(-1 OR >5 NOT 7) m: x', "and(or(n'-1' and(n>'5' not(n'7'))) m'x')"],
  ['a>=5 b < 6 c:* d:="x y"', "and(a>='5' b<'6' c? d='x y')"],
  ['a:[1 TO 5} b:{* TO "x y"] c:[* TO *]', "and(and(a>='1' a<'5') b<='x y' c?)"],
  ['@timestamp:>2026-01-02T03:04:05Z', "@timestamp>'2026-01-02T03:04:05Z'"],
  [raw`"a b":c x-id:1 a\:b`, "and(a b'c' x-id'1' 'a:b')"],
  [
    '12:30:45 http://a/b?c=d std::io --flag a->b',
    "and('12:30:45' 'http://a/b?c=d' 'std::io' '--flag' 'a->b')",
  ],
  [raw`C\:\new "a\n\"b\d"`, `and('C:\\new' 'a\n"b\\d')`],
  [raw`/a (b|[/])\// m:/x/i url:/api/a*`, raw`and(/a (b|[/])\// m/x/i url'/api/a'*)`],
] as const)('query: %s is parsed', ([text, expected]) => {
  expect(shown(parseFilter(text))).toBe(expected);
});

const { lengthMax, depthMax, termsMax, regexesMax } = QUERY_LIMITS;

test.for([
  ['a (b', 3, 'not closed'],
  ['a) b', 2, 'not opened'],
  ['a "b', 3, 'quote is not closed'],
  ['a AND', 6, 'expected a search term'],
  ['OR a', 1, 'expected a search term'],
  ['()', 2, 'expected a search term'],
  ['level:', 7, 'expected a value for level'],
  ['level:>', 8, 'expected a value'],
  ['level:=>5', 8, 'the comparisons are'],
  ['a:1 or a:2', 5, 'write OR in capitals'],
  ['a:[1 5]', 6, 'expected TO'],
  ['a:[1 TO 5', 3, 'range is not closed'],
  ['ab*c', 3, 'can only start or end a word'],
  ['x /a+', 3, 'must end with /'],
  ['""', 1, 'empty'],
  ['"a b"~2', 6, 'not supported'],
  ['a'.repeat(lengthMax + 1), lengthMax + 1, 'limited to 4096 characters'],
  ['('.repeat(lengthMax), depthMax + 2, 'levels of nesting'],
  ['!'.repeat(lengthMax), depthMax + 2, 'levels of nesting'],
  ['a '.repeat(termsMax + 1), 2 * termsMax + 1, 'limited to 128 terms'],
  ['/a/ '.repeat(regexesMax + 1), 4 * regexesMax + 1, 'limited to 8 regular expressions'],
] as const)('query: an error shows its position (%#)', ([text, position, problem]) => {
  const message = expect.stringMatching(`^invalid query at position ${position}: .*${problem}`);
  expect(() => parseFilter(text)).toThrow(
    expect.objectContaining({ code: 'BAD_REQUEST', message, details: { position } }),
  );
});

const piece = fc.constantFrom(...'ab1 ()"\\/*:<>=[]{}-!+.é😀\n', ' OR ', 'NOT ', ' TO ', '&&');
const pieces = fc.string({ unit: piece, minLength: 1, maxLength: 12 });

test('query: any text is parsed into terms that are not empty, or refused at a position inside it', async () => {
  const property = fc.property(pieces, (text) => {
    let query: Query;
    try {
      query = parseFilter(text);
    } catch (thrown) {
      return thrown instanceof MendlogError && Number(thrown.details.position) <= text.length + 1;
    }
    return !/"(text|field|source)":""/.test(JSON.stringify(query));
  });
  await fc.assert(property, { numRuns: 5000 });
});

test('query: fieldEquals quotes any name and value', async () => {
  const property = fc.property(pieces, fc.string({ unit: piece }), (field, value) => {
    const term = fieldEquals(field, value);
    expect(parseFilter(term)).toEqual({
      kind: 'compare',
      field,
      operator: '=',
      value,
      isQuoted: term.endsWith('"') || undefined,
    });
  });
  await fc.assert(property, { numRuns: 500 });
});

test('highlight: finds whole words, phrases and prefixes, but nothing negated', () => {
  const terms = highlightTerms(parseFilter('a "a (b" pre* m:=É NOT (c OR NOT d) /e/ n:>5'));
  const found = 'A (b aa a prefix é c d e 5'.match(highlightPattern(terms) as RegExp);
  expect(found).toEqual(['A (b', 'a', 'pre', 'é', 'd']);
  expect(highlightPattern([])).toBeUndefined();
});

test.for([
  ['a level:error', 'pino writes levels as numbers'],
  ['level:>=warn', 'pino writes levels as numbers'],
  ['_level>=error', 'write _level:>=error'],
  ['level==50', 'write level:50'],
  ['NOT (a OR req.method!=GET)', 'write NOT req.method:GET'],
  ['time:>now-15m', 'set the time range'],
  ['hostname:=api-*', 'not after a comparison'],
  ["msg:'timed out'", 'double quotes'],
  ['status:5??', 'prefix*'],
  ['upstrem~', 'prefix*'],
  ['error level:50 url:a=b /a=b/ err:* state:nowhere', 'level was taken as the name of a JSON field'],
  ['connect db:5432', 'text with a colon'],
  ['exit code -1', 'records with 1 were excluded'],
  [raw`"C:\temp"`, 'for a backslash'],
  ['error level:>=50 /a=b/ err:* state:=nowhere', undefined],
] as const)('query: without matches, %s gets the hint %s', ([text, hint]) => {
  expect(noMatchHint(parseFilter(text))).toEqual(hint && expect.stringContaining(hint));
});
