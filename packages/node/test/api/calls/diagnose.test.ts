import { MendlogError } from '@mendlog/core';
import { loadMatcher } from '@mendlog/merkle';
import { ALL_TIME, readingOf } from '@mendlog/query';
import { expect, test } from 'vitest';
import { diagnose } from '../../../src/api/calls/search/diagnosis/diagnose.js';

test('a result says so when the replicas fail before its warnings are found', async () => {
  const scope = {
    matcher: loadMatcher(),
    window: ALL_TIME,
    nowMs: 0,
    shownName: (name) => name,
    readingOf: () => readingOf(),
    pace: () => undefined,
    sample: async () => {},
    search: () => Promise.reject(new MendlogError('UNAVAILABLE', 'no quorum')),
  };
  expect(
    await diagnose(scope, { q: 'staus:500' }, { rows: [], partitions: ['web'], records: { hits: [] } }),
  ).toEqual(['the result is complete, but warnings about it may be missing: no quorum']);
});
