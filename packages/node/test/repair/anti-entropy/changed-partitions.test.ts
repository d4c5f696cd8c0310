// ChangedPartitions on a real store: a caller that polls with a cursor gets only the partitions that have changed
// since.

import { frame, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import type { LmdbStore } from '../../../../storage/src/store/lmdb-store.ts';
import type { HeldCursor } from '../../../src/protocol/node-status.ts';
import {
  ChangedPartitions,
  LOGGED_CHANGES_MAX,
} from '../../../src/repair/anti-entropy/changed-partitions.ts';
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
  expect(store.totals().ofUsers).toEqual({ partitions: 2, records: 3 });
  expect(changesSince(cursor).partitions).toEqual([]);
  await store.trim('q', 1);
  expect(store.totals().ofUsers).toEqual({ partitions: 1, records: 2 });
  expect(changesSince(cursor)).toMatchObject({
    isAll: false,
    partitions: [{ partitionId: 'q', records: 0 }],
  });
  expect(changesSince(cursor, 'second')).toMatchObject({
    isAll: true,
    partitions: [{ partitionId: 'p', records: 2 }],
  });
});

test('changed partitions: an old revision gets everything, and a backlog keeps what its user failed to handle', async () => {
  await using opened = new TestStore();
  const store = opened.store as LmdbStore;
  const changedPartitions = new ChangedPartitions(store, () => store.changeTracking.takeChanged());
  const backlog = changedPartitions.follow();
  await store.apply([groupOf('p', [frame(1)]), groupOf('q', [frame(1)])], []);
  const { revision } = changedPartitions.changedSince(0);
  expect(store.totals().ofUsers).toEqual({ partitions: 2, records: 2 });
  expect(() => [...backlog.steps(() => expect.unreachable())]).toThrow();
  expect(backlog.takeAll()).toEqual(['p', 'q']);
  await store.handover.discard('q');
  expect(backlog.takeAll()).toEqual(['q']);
  changedPartitions.touch(Array(LOGGED_CHANGES_MAX).fill('r'));
  expect(changedPartitions.changedSince(revision)).toMatchObject({ isAll: true, partitions: ['p'] });
  expect(store.totals().ofUsers).toEqual({ partitions: 1, records: 1 });
});
