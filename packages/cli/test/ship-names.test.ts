// The partition name that `mendlog ship` derives from a file name with the `{name}` placeholder.
import { checkPartitionName } from '@mendlog/core';
import { expect, test } from 'vitest';
import { logName, partitionFor } from '../src/ship/files/partition-names.js';

const partitionOf = (file: string): string => partitionFor('{name}', logName(file));

test.each([
  ['api', ['api', 'api.log', 'api.log.2.gz', 'api.log.Mon', 'api.json-20260131', 'api-2026-01-31.log.gz']],
  ['web-1', ['web-1', 'web-1.log']],
  ['10.0.0.1', ['10.0.0.1', '10.0.0.1.log']],
  ['shop.error', ['shop.error.log']],
  ['my_app__', ['my app$&.log']],
])('ship: {name} is %s for %j', (name, files) => {
  expect(new Set(files.map(partitionOf))).toEqual(new Set([name]));
});

test('ship: any file name gives a valid partition of its own', () => {
  const files = ['日本.log', '中国.log', '...log', '.gz', `${'x'.repeat(240)}1`, `${'x'.repeat(240)}2`];
  for (const file of files) checkPartitionName(partitionOf(file));
  expect(new Set(files.map(partitionOf)).size).toBe(files.length);
});
