import type { Store } from '@mendlog/core';
import { type Retention, RetentionPass } from '@mendlog/core/extensions';
import { completeStore } from '@mendlog/engine/adapter';
import { lineFrame, writeLines } from '@mendlog/test-support/log-lines';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test, vi } from 'vitest';

const LINES = 3000;

/** Runs one pass, and returns the watermark and the number of records that it has read. */
async function retain(store: Store, retention: Retention) {
  const reads = vi.spyOn(store, 'readRange');
  const pass = new RetentionPass({
    self: 'a',
    partition: 'p',
    primaries: ['a'],
    store: completeStore(store),
    retention: () => retention,
    isInSync: () => true,
    nowMs: () => LINES,
  });
  for (let step = pass.start(); step.need !== 'nothing';) {
    if (step.need === 'trim') step = await store.trim('p', step.counter).then(() => pass.trimmed());
    else if (step.need === 'cleaned') step = await store.cleaned().then(() => pass.cleaned());
    else if (step.need === 'level') step = pass.synced(true);
    else {
      const counting = pass.count();
      let counted = counting.next();
      while (counted.done !== true) counted = counting.next();
      step = counted.value;
    }
  }
  return {
    trimmedTo: store.trimmedTo('p'),
    read: reads.mock.results.flatMap(({ value }) => value.frames).length,
  };
}

test.for([
  { retention: { maxRecords: 501 } },
  { retention: { maxRecords: 502 } },
  { retention: { maxBytes: 70_000 } },
  { retention: { maxAgeMs: 501 } },
  { retention: { maxAgeMs: 500, maxRecords: 1000 } },
  { retention: { maxRecords: 501 }, deleted: 2900 },
  { retention: { maxRecords: 2000 }, deleted: 100 },
])(
  'retention: trimming by segments reaches the same point as trimming by records ($retention, deleted=$deleted)',
  async ({ retention, deleted }) => {
    await using bySegments = new TestStore();
    await using byRecords = new TestStore();
    vi.spyOn(byRecords.store, 'oldestSegments').mockReturnValue([]);
    const tombstone = { key: 'k', tombstone: true, value: new Uint8Array(0) } as const;
    for (const { store } of [bySegments, byRecords])
      await writeLines(store, 'p', LINES, (n) =>
        lineFrame(n, { timeMs: n, ...(n === deleted && tombstone) }),
      );
    const [actual, expected] = [
      await retain(bySegments.store, retention),
      await retain(byRecords.store, retention),
    ];
    expect(expected.trimmedTo).toBeGreaterThan(900);
    expect(actual.trimmedTo).toBe(expected.trimmedTo);
    expect(actual.read).toBeLessThanOrEqual(deleted === 100 ? expected.read : 251);
  },
);
