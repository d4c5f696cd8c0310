// ChangedPartitions on a real store: a caller that polls with a cursor gets only the partitions that have changed
// since.

import { frame, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import type { LmdbStore } from '../../../../storage/src/store/lmdb-store.ts';
import type { HeldCursor } from '../../../src/protocol/node-status.ts';
import { ChangedPartitions } from '../../../src/repair/anti-entropy/changed-partitions.ts';
import { partitionUpdates } from '../../../src/replica/partition-updates.ts';

test('changed partitions: returns only changes, and everything for a cursor from an earlier start', async () => {
  await using opened = new TestStore();
  const store = opened.store as LmdbStore;
  const changedPartitions = new ChangedPartitions(store, () => store.changeTracking.takeChanged());
  const changesSince = (after: HeldCursor | undefined, process = 'first') =>
    partitionUpdates({ store, changedPartitions, incarnation: process }, after);
  await store.apply([groupOf('p', [frame(1), frame(2)]), groupOf('q', [frame(1)])], []);
  await store.cleaned();
  const { cursor } = changesSince(undefined);
  expect(changedPartitions.totals()).toEqual({ partitions: 2, records: 3 });
  expect(changesSince(cursor).partitions).toEqual([]);
  await store.trim('q', 1);
  expect(changedPartitions.totals()).toEqual({ partitions: 1, records: 2 });
  expect(changesSince(cursor)).toMatchObject({
    isAll: false,
    partitions: [{ partitionId: 'q', records: 0 }],
  });
  expect(changesSince(cursor, 'second')).toMatchObject({
    isAll: true,
    partitions: [{ partitionId: 'p', records: 2 }],
  });
});
