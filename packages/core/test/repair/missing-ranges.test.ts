// Range streaming in anti-entropy: a range of which a replica lacks most records is copied page by page, without
// comparing the records first.

import { MemoryStore } from '@mendlog/engine/memory-store';
import { expect, test } from 'vitest';
import { LIMITS } from '../../src/common/limits.ts';
import { itemsOf, packItems } from '../../src/protocol/packed.ts';
import { encodeFrame, frameVersion } from '../../src/record/record.ts';
import {
  missingRanges,
  RANGE_ROWS,
  streamedPage,
} from '../../src/repair/anti-entropy/plan-range-streaming.ts';
import { version } from '../support/bytes.ts';
import { MEMORY_OPTIONS } from '../support/memory-engine.ts';

/** Counters that one row of the level covers. */
const SPAN = 64_000;

function holding(counters: readonly number[], origins = 1): MemoryStore {
  const store = new MemoryStore(MEMORY_OPTIONS);
  const frames = counters.flatMap((counter) =>
    Array.from({ length: origins }, (_, i) =>
      encodeFrame({ version: version(counter, i + 1), timeMs: 1, value: new Uint8Array(0) }),
    ),
  );
  store.applyNow([packItems('p', frames)], []);
  return store;
}

const from = (first: number, count: number) => Array.from({ length: count }, (_, i) => first + i);

test('range streaming: selects ranges in which most records are missing, and merges adjacent ones', () => {
  const rows = (store: MemoryStore) => store.rows('p', RANGE_ROWS.level, RANGE_ROWS.ranges);
  const there = holding([0, 1, 2, 4].flatMap((row) => from(row * SPAN + 1, 1000)));
  const here = holding([...from(1, 900), ...from(SPAN + 1, 400)]);
  expect(missingRanges(rows(here), rows(there))).toEqual([
    { from: SPAN, to: 3 * SPAN - 1 },
    { from: 4 * SPAN, to: 5 * SPAN - 1 },
  ]);
  expect(missingRanges(rows(there), rows(here))).toEqual([]);
});

function pagesOf(store: MemoryStore, to: number): { records: Set<string>; pages: number } {
  const records = new Set<string>();
  let pages = 0;
  for (let next: number | undefined = 1; next !== undefined; pages++) {
    const page = streamedPage(store, 'p', { from: next, to });
    for (const frame of itemsOf(page.records)) records.add(JSON.stringify(frameVersion(frame)));
    next = page.next;
  }
  return { records, pages };
}

test('range streaming: paging covers all records, including those that share a counter (origins=1, 3)', () => {
  for (const origins of [1, 3]) {
    const { records, pages } = pagesOf(holding(from(1, 5000), origins), 5000);
    expect([records.size, pages]).toEqual([
      5000 * origins,
      Math.ceil((5000 * origins) / (LIMITS.fillPageRecords - 1)),
    ]);
  }
  expect(pagesOf(holding(from(1, 100)), 50).records.size).toBe(50);
});

test('range streaming: paging advances past a counter with more records than fit in a page', () => {
  const { records } = pagesOf(holding([1], LIMITS.fillPageRecords + 10), 9);
  expect(records.size).toBe(LIMITS.fillPageRecords);
});
