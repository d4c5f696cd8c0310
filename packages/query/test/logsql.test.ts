// The `logsql` template tag, which inserts values into a query without letting them change its syntax.
import * as fc from 'fast-check';
import { expect, expectTypeOf, test } from 'vitest';
import { logsql, type QueryValue } from '../src/pipes/logsql.ts';
import { parsePipeline } from '../src/pipes/parse-pipeline.ts';

const syntax = fc.constantFrom(
  ...'"\'`\\/|()[]{}*:=<>-!, \n\0n',
  ' OR ',
  '/ ',
  ' | limit 1',
  '5xx',
  '10.0.0.0/8',
);
const texts = fc.string({
  unit: fc.oneof(syntax, syntax, fc.string({ unit: 'binary', minLength: 1, maxLength: 1 })),
  minLength: 1,
});

const TEMPLATES: readonly ((value: string) => string)[] = [
  (v) => logsql`${v}`,
  (v) => logsql`* | replace ("a", ${`${v}.`}) at ${`${v}.`} | format if (a:${v}) "<b>" as ${`${v}.`}`,
  (v) => logsql`* | math a / ${-2} / b as ${`${v}.`} | unpack_json if (a:${v}) from ${`${v}.`}`,
  (v) => logsql`* | rename ${`${v}.`} as b | delete ${`${v}.`} | uniq (${`${v}.`})`,
  (v) => logsql`actor:=${v} AND (a:${v} OR NOT ${v}) -${v} b:*${v}* c:>=${v}`,
  (v) => logsql`path:/api ${v} tenant:=a ${v}`,
  (v) => logsql`/\d"/ it's "a|b" ${v}`,
  (v) => logsql`a:[${`${v}.`} TO ${`${v}.`}}`,
  (v) => logsql`* | filter a:${v} | b:=${v} | stats count() if (c:(${v} OR d)) as n`,
  (v) =>
    logsql`* | extract if (${v}) '<a> b' from ${`${v}.`} | sort by (${`${v}.`} desc) | fields ${`${v}.`}`,
];

test.for(TEMPLATES)('logsql: any text gives the syntax tree of a plain word (%#)', async (template) => {
  const plain = JSON.stringify(parsePipeline(template('VALUE')));
  await fc.assert(
    fc.property(texts, (text) => {
      const expected = JSON.parse(plain, (_, part) =>
        typeof part === 'string' ? part.replace('VALUE', () => text) : part,
      );
      expect(parsePipeline(template(text))).toEqual(expected);
    }),
    { numRuns: 300 },
  );
});

test('logsql: numbers, booleans and dates keep their meaning', () => {
  expect(logsql`${-5} a:>${-5} took:>${500}ms ok:=${true} _time:>${new Date(0)} | limit ${3n}`).toBe(
    '"-5" a:>-5 took:>500ms ok:=true _time:>"1970-01-01T00:00:00.000Z" | limit 3',
  );
});

test.for([
  () => logsql`a:"b ${'x'} c"`,
  () => logsql`a:'${'x'}'`,
  () => logsql`a:/b ${'x'} c/`,
  () => logsql`a:user-${'x'}`,
  () => logsql`${'x'}${'y'}`,
  () => logsql`${'x'}:y`,
  () => logsql`* | extract ${'<x>'}`,
  () => logsql`* | extract_regexp ${'(?P<x>.*)'}`,
  () => logsql`* | format ${'<secret>'}`,
  () => logsql`* | replace_regexp ("a", ${'$0'})`,
  () => logsql`* | math a${1}`,
  () => logsql`* | extract '<a> ${'x'} b'`,
])('logsql: a misplaced value is a mistake of the program (%#)', (build) => {
  expect(build).toThrow(/^logsql cannot put a value/);
});

test.for([
  () => logsql`a:[${'*'} TO 5]`,
  () => logsql`* | fields ${'*'}`,
  () => logsql`* | delete ${'*'}`,
  () => logsql`* | math a * ${'salary'}`,
  () => logsql`a:${Number.NaN}`,
  () => logsql`a:>${Number.NaN}ms`,
  () => logsql`a:${new Date('soon')}`,
  () => logsql`a:${JSON.parse('["x"]')}`,
  () => logsql`a:${JSON.parse('null')}`,
])('logsql: a value that cannot stay one is a bad request (%#)', (build) => {
  expect(build).toThrow(expect.objectContaining({ code: 'BAD_REQUEST' }));
});

test('logsql: the types refuse a nested template, which would be only text', () => {
  const filter = logsql`actor:=${'ann'}`;
  expectTypeOf(filter).not.toExtend<QueryValue>();
  expectTypeOf<string>().toExtend<QueryValue>();
  expectTypeOf<string>().toExtend<typeof filter>();
  expect(`NOT ${filter}`).toBe('NOT actor:="ann"');
});
