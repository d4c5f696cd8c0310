// Totals and changes of a real store, for somebody who looks now and then.

import { expect, test } from 'vitest';
import { ChangedPartitions } from '../src/replication/anti-entropy/changed-partitions.js';
import type { HeldCursor } from '../src/replication/protocol/node-status.js';
import { heldChanges } from '../src/replication/replica/partition-updates.js';
import type { LmdbStore } from '../src/storage/lmdb-store.js';
import { frame, groupOf } from './records.js';
import { TestStore } from './test-store.js';

test('ledger: only what has changed is told, and everything to a cursor of another start', async () => {
  await using opened = new TestStore();
  const store = opened.store as LmdbStore;
  const ledger = new ChangedPartitions(store, () => store.takeChanged());
  const told = (after: HeldCursor | undefined, process = 'first') =>
    heldChanges({ store, ledger, incarnation: process }, after);
  await store.apply([groupOf('p', [frame(1), frame(2)]), groupOf('q', [frame(1)])], []);
  await store.cleaned();
  const { cursor } = told(undefined);
  expect(ledger.totals()).toEqual({ partitions: 2, records: 3 });
  expect(told(cursor).partitions).toEqual([]);
  await store.trim('q', 1);
  expect(ledger.totals()).toEqual({ partitions: 1, records: 2 });
  expect(told(cursor)).toMatchObject({ isAll: false, partitions: [{ partitionId: 'q', records: 0 }] });
  expect(told(cursor, 'second')).toMatchObject({
    isAll: true,
    partitions: [{ partitionId: 'p', records: 2 }],
  });
});
