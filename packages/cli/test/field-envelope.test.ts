// The envelope of `--field`, as the CLI writes it and as queries read it.
import { packItems } from '@mendlog/core';
import { ALL_TIME, planQuery, readingOf } from '@mendlog/query';
import { ALL_FORMATS, TRACES, WRITTEN_MS } from '@mendlog/test-support/log-formats';
import { frameOf, MATCHERS } from '@mendlog/test-support/matchers';
import { describe, expect, test } from 'vitest';
import { columnsOf, onColumns, onRows, searchesOf } from '../../query/test/column-search.ts';
import { lineIn, withFields } from '../src/records/field-envelope.ts';

const LINES = [...ALL_FORMATS, ...TRACES].map(({ line }) => line);
const wrapped = (line: string) => withFields(Buffer.from(line), { shipper: 'web1' });
const framesOf = (values: readonly (string | Uint8Array)[]) =>
  packItems(
    'p',
    values.map((value, n) =>
      frameOf(value, { timeMs: WRITTEN_MS, version: { counter: n + 1, origin: '0123456789abc' } }),
    ),
  );

describe.for(MATCHERS)('added fields ($kind)', ({ matcher }) => {
  const rowOf = (value: string | Uint8Array, options: Parameters<typeof readingOf>[0] = {}) =>
    matcher.compilePlan(planQuery('*')).rows(framesOf([value]), readingOf(options)).rows[0];

  test('in every format, the row is that of the line and the field', () => {
    for (const line of LINES) expect(rowOf(wrapped(line)), line).toEqual({ ...rowOf(line), shipper: 'web1' });
  });

  test("a partition's format applies to the line", () => {
    const options = { logFormat: { pattern: '<_level>;<till>;<_message>', levelScale: '9=error' } };
    const line = '9;"till 7";jammed';
    expect(rowOf(wrapped(line), options)).toEqual({
      ...rowOf(line, options),
      _level: 'error',
      shipper: 'web1',
    });
  });

  test.for([
    'shipper:=web1 | stats by (_time:1s, _level, status, method, path) count(), sum(duration_ms)',
    '* | stats by (shipper, _message) count()',
    'failed OR hostname:* | stats by (host, user) count()',
  ])('column blocks give the same result as rows (%s)', (query) => {
    const [frames, goal] = [framesOf(LINES.map(wrapped)), { kind: 'aggregate', window: ALL_TIME } as const];
    const search = () => searchesOf(matcher, { partition: 'p', query, goal, detection: { name: 'p' } })(goal);
    expect(onColumns(search(), columnsOf(matcher, frames)).answer).toEqual(onRows(search(), frames));
  });

  test.for([
    'textPayload',
    '_labels OR shipper',
    'error OR "connection refused" OR msg',
    '/^[A-Z][a-z]{2} /',
    '/[0-9]$/',
    '/^\\{"/',
    '/"level":/',
  ])('%s finds the same lines with and without them, in rows and in column blocks', (filter) => {
    const goal = { kind: 'aggregate', window: ALL_TIME } as const;
    const search = (text: string) => {
      const query = `${text} | stats by (_version) count()`;
      return searchesOf(matcher, { partition: 'p', query, goal, detection: { name: 'p' } })(goal);
    };
    const [frames, expected] = [framesOf(LINES.map(wrapped)), onRows(search(filter), framesOf(LINES))];
    expect(onRows(search(`web1 (${filter})`), frames)).toEqual(expected);
    expect(onColumns(search(`web1 (${filter})`), columnsOf(matcher, frames)).answer).toEqual(expected);
  });

  test.for([
    '{"textPayload":"a"}',
    '{"textPayload":"a","labels":{"b":"c"}}',
    '{"textPayload":"a","_labels":{"b":"c"},"d":{}}',
  ])('a similar record is left as it is (%s)', (record) => {
    expect([rowOf(record)?._raw, lineIn(Buffer.from(record))]).toEqual([record, undefined]);
  });
});
