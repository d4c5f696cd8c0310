// The node that a partition is copied from during a membership change.
import { LIMITS } from '@mendlog/core';
import { completeStore } from '@mendlog/engine/adapter';
import { frame, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test, vi } from 'vitest';
import { trimmedKeysOf } from '../../../src/cluster/moves/move-sources.ts';

test('move: a source finishes a long trim although its store never becomes idle', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  const counter = 3 * LIMITS.trimStepRecords;
  for (let first = 1; first <= counter; first += 1000)
    await store.apply(
      [
        groupOf(
          'logs',
          Array.from({ length: 1000 }, (_, i) => frame(first + i)),
        ),
      ],
      [],
    );
  vi.spyOn(store, 'cleaned').mockRejectedValue(new Error('under steady writes, this would not resolve'));
  await trimmedKeysOf(completeStore(store), [{ partition: 'logs', counter }]);
  expect(store.summary('logs')).toMatchObject({ cleanedTo: counter });
});
