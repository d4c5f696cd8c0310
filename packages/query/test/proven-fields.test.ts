// provenFields(): the fields that must exist, given that a query has returned these rows.
import { parsePipeline, provenFields } from '@mendlog/query';
import { expect, test } from 'vitest';

test.each([
  ['a:1 NOT b:1 (c:1 OR d:1)', [{ a: 1 }], ['a']],
  ['a:1 | stats count() n', [{ n: 0 }], []],
  ['a:1 | stats count() n | stats count() n', [{ n: 1 }], []],
  ['a:1 | stats by (b, c) count() n', [{ b: 'x', c: '', n: 1 }], ['a', 'b']],
])('a result proves only the fields that it needs (%s)', (query, rows, fields) => {
  expect(provenFields(parsePipeline(query), rows)).toEqual(fields);
});
