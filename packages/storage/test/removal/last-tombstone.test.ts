import { countTombstones, lastTombstone } from '@mendlog/core/extensions';
import { counters, frameOf, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

function resultOf<Result>(work: Generator<void, Result>): Result {
  for (let step = work.next(); ; step = work.next()) if (step.done) return step.value;
}

test('lastTombstone: finds the last delete up to any counter, across pages and segments without deletes', async () => {
  await using opened = new TestStore();
  const deleted = [1, 1024, 1025, 10_000, 10_001, 29_000];
  const frames = counters(1, 30_000).map((counter) =>
    frameOf(counter, '', deleted.includes(counter) ? { key: `k${counter}`, tombstone: true } : {}),
  );
  for (let at = 0; at < frames.length; at += 1000)
    await opened.store.apply([groupOf('a', frames.slice(at, at + 1000))], []);
  for (const upTo of deleted.flatMap((counter) => [counter - 1, counter, counter + 1, counter + 9000]))
    expect(resultOf(lastTombstone(opened.store, 'a', upTo))).toBe(
      Math.max(0, ...deleted.filter((counter) => counter <= upTo)),
    );
  expect(resultOf(countTombstones(opened.store, 'a')).records).toBe(deleted.length);
});
