import { join } from 'node:path';
import { MendlogError, type Store } from '@mendlog/core';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { expectDigestsOf } from '@mendlog/test-support/store-digests';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { TestStore } from '@mendlog/test-support/test-store';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { DiskSpace } from '../src/lmdb/disk-space.ts';
import { canFail, failNextCommit } from './support/failing-disk.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

/** The disk takes nothing until the test says so. */
function keepFailing(): { end(): void } {
  const spy = vi
    .spyOn(DiskSpace.prototype, 'tryOut')
    .mockRejectedValue(Object.assign(new Error('the disk fails, says the test'), { code: 'EIO' }));
  return { end: () => spy.mockRestore() };
}

const codeOf = (thrown: unknown) => (thrown instanceof MendlogError ? thrown.code : String(thrown));

describe.skipIf(!canFail)('store: disk failures', () => {
  const write = (store: Store, counter: number) => store.apply([groupOf('orders', [large(counter)])], []);
  const large = (counter: number) => frame(counter, 'x'.repeat(50_000));
  const settings = { checkpointBytes: 256 * 1024 };

  test('failed disk: a failed checkpoint loses nothing, and the next one has its records', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    for (const counter of counters(1, 3)) await write(store, counter);
    await store.trim('orders', 1);
    failNextCommit(join(opened.dataDir, 'log'));
    await expect(store.checkpoint()).rejects.toMatchObject({ code: 'DISK_FAILED' });
    expectDigestsOf(store, 'orders', [2, 3].map(large));
    await expect
      .poll(() => [store.indexLagBytes, store.diskTrouble], { timeout: 20_000 })
      .toEqual([0, undefined]);
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', [2, 3].map(large));
  });

  test('failed disk: while LMDB fails, the journal fills up, and is read, backed up and kept', async () => {
    await using opened = new TestStore({ settings });
    using backup = temporaryFolder();
    const { store } = opened;
    const failure = keepFailing();
    failNextCommit(join(opened.dataDir, 'log'));
    const outcomes: unknown[] = [];
    for (const counter of counters(1, 14))
      outcomes.push(await write(store, counter).then(() => 'ok', codeOf));
    expect(outcomes.join()).toMatch(/^(ok,){5,}(DISK_FAILED,?)+$/);
    const held = counters(1, outcomes.lastIndexOf('ok') + 1).map(large);
    expect(store.diskTrouble).toBe('failing');
    expectDigestsOf(store, 'orders', held);
    expect((await store.backup(backup.path)).partitions).toMatchObject([{ records: held.length }]);
    await opened.reopen(() => failure.end());
    expectDigestsOf(opened.store, 'orders', held);
    expect(opened.store.storeId).toBe(store.storeId);
  });
});
