// The time of a store's newest record, which every start needs.
import { encodeFrame } from '@mendlog/core';
import { groupOf, version } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test, vi } from 'vitest';
import { newestRecordMs } from '../../src/peers/newest-record.ts';

test('newest record: is found without reading a record of each partition', async () => {
  await using opened = new TestStore({ compresses: false });
  const { store } = opened;
  expect(newestRecordMs(store)).toBeUndefined();
  const groups = Array.from({ length: 530 }, (_, i) =>
    groupOf(`p${1000 + i}`, [
      encodeFrame({ version: version(1), timeMs: 5000 + i, value: new Uint8Array(1) }),
    ]),
  );
  await store.apply(groups, []);
  const reads = vi.spyOn(store, 'readRange');
  expect(newestRecordMs(store)).toBe(5529);
  expect(reads.mock.calls.length).toBeLessThan(30);
});
