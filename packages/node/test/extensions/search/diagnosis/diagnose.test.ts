// The diagnosis that adds warnings to a query result, when the replicas fail during its extra searches.
import { MendlogError } from '@mendlog/core';
import { ALL_TIME, readingOf } from '@mendlog/query';
import { loadMatcher } from '@mendlog/query/matcher';
import { expect, test } from 'vitest';
import { diagnose } from '../../../../src/extensions/search/diagnosis/diagnose.ts';
import { Findings } from '../../../../src/extensions/search/diagnosis/findings.ts';
import type { QueryScope } from '../../../../src/extensions/search/query-scope.ts';

test('a result says so when the replicas fail before its warnings are found', async () => {
  const fail = () => Promise.reject(new MendlogError('UNAVAILABLE', 'no quorum'));
  const scope: QueryScope = {
    prefix: '',
    findings: new Findings(performance),
    confirmations: () => ({ confirmed: 2, total: 3 }),
    neighbours: fail,
    matcher: loadMatcher(),
    window: ALL_TIME,
    nowMs: 0,
    shownName: (name) => name,
    readingOf: () => readingOf(),
    pace: () => undefined,
    sample: async () => {},
    search: fail,
  };
  expect(
    await diagnose(
      scope,
      { q: 'staus:500', partition: 'web' },
      { rows: [], partitions: ['web'], records: { hits: [] } },
    ),
  ).toEqual({
    warnings: ['the result is complete, but warnings about it may be missing: no quorum'],
    mistakes: [],
  });
});
