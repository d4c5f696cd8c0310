// compareOutlines(), which finds the digest rows on which replicas agree, for a row that is partly trimmed.
import { packIndexedRows, ROW_BYTES } from '@mendlog/core';
import { expect, test } from 'vitest';
import { compareOutlines } from '../src/search/outline.ts';

const digest = new Uint8Array(ROW_BYTES).fill(1);
const clean = { rows: packIndexedRows(new Map([[0, digest]])), head: 20, trimmedTo: 10, cleanedTo: 10 };

test.each([
  ['has removed the same records', {}, digest],
  ['is still removing them', { cleanedTo: 5 }, undefined],
  ['has missed the trim', { trimmedTo: 5, cleanedTo: 5 }, undefined],
  ['does not say what it has removed', { cleanedTo: undefined }, undefined],
])('outline: the digest of a partly trimmed row, if the other replica %s', (_, other, expected) => {
  expect(compareOutlines([clean, { ...clean, ...other }], 0)).toEqual([
    { index: 0, counters: { from: 11, to: 249 }, digest: expected },
  ]);
});
