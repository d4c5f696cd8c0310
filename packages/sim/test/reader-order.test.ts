// The check of the order of delivery in the chaos tests (I44).
import { formatVersion } from '@mendlog/core';
import { expect, test } from 'vitest';
import { checkReaderOrder } from '../src/checkers/reader-order.ts';
import { operationOf, versionAt } from './made-operations.ts';

// The second overlaps both others, and the third begins after the first has ended.
const APPENDS = ['append a 0..10 @1', 'append b 5..30 @2', 'append c 20..25 @3'].map(operationOf);

test.each([
  [[1, 2, 3], 0],
  [[2, 1, 3], 0],
  [[1, 3, 2, 1], 0],
  [[3, 1, 2], 1],
  [[3, 2, 1], 1],
])('reader order: delivering %j gives %i violations', (counters, violationCount) => {
  const delivered = counters.map((counter) => ({
    partition: 'p1',
    version: formatVersion(versionAt(counter)),
  }));
  expect(checkReaderOrder('tail', APPENDS, delivered)).toMatchObject({ violationCount, checked: 3 });
});
