// A disk that fails once or for a while: commits are atomic, the caller learns the outcome, and the store
// resumes when the disk does. These are LMDB failures; journal.test.ts covers the journal.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { MendlogError } from '@mendlog/core';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../tests/support/temporary-folder.js';
import { Journal } from '../../src/storage/journal/journal.js';
import { DiskSpace } from '../../src/storage/lmdb/disk-space.js';
import type { LmdbStore } from '../../src/storage/store/lmdb-store.js';
import { canFail, failNextCommit } from '../support/failing-disk.js';
import { counters, frame, groupOf } from '../support/records.js';
import { expectDigestsOf } from '../support/store-digests.js';
import { TestStore } from '../support/test-store.js';

// These are failures of LMDB; journal.test.ts has those of the journal.
beforeEach(() => {
  vi.spyOn(Journal.prototype, 'takes').mockReturnValue(false);
});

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

describe.skipIf(!canFail)('store: a disk that fails', () => {
  test('failed disk: of the commits in flight, the failed ones are absent and all others are stored', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    await store.apply([groupOf('orders', [frame(1)])], []);
    failNextCommit(join(opened.dataDir, 'log'));
    const made = counters(2, 40);
    const outcomes: (number | string)[] = [];
    for (const counter of made) {
      const applied = store.apply([groupOf('orders', [frame(counter, 'x'.repeat(9000))])], []);
      outcomes.push(
        await Promise.race([
          applied.then(() => counter, codeOf),
          // Several are on their way at a time.
          ...(counter % 4 === 0 ? [] : [Promise.resolve(0)]),
        ]),
      );
      applied.catch(() => undefined);
    }
    await store.apply([groupOf('orders', [frame(100)])], []);
    expect(outcomes).toContain('DISK_FAILED');
    const there = made.filter((counter) => store.read('orders', { counter }).length > 0);
    expect(there).toEqual(expect.arrayContaining(outcomes.filter((outcome) => Number(outcome) > 0)));
    expect(there.length).toBeLessThan(made.length);
    const held = [1, ...there, 100].map((counter) =>
      frame(counter, made.includes(counter) ? 'x'.repeat(9000) : ''),
    );
    await store.cleaned();
    expectDigestsOf(store, 'orders', held);
    await opened.crash();
    expectDigestsOf(opened.store, 'orders', held);
  });

  test('failed disk: while it fails reads go on, and each write learns in time what became of it', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    await store.apply([groupOf('orders', [frame(1)])], []);
    const failure = keepFailing();
    failNextCommit(join(opened.dataDir, 'log'));
    // As long as it is not undone on the disk it may come back with a crash.
    await expect(store.apply([groupOf('orders', [frame(2)])], [])).rejects.toMatchObject({
      code: 'WRITE_TIMEOUT',
    });
    await expect(store.apply([groupOf('orders', [frame(3)])], [])).rejects.toMatchObject({
      code: 'DISK_FAILED',
      message: 'the disk refuses writes (EIO): nothing was written',
    });
    await expect(store.trim('orders', 1)).rejects.toMatchObject({ code: 'DISK_FAILED' });
    expectDigestsOf(store, 'orders', [frame(1)]);
    failure.end();
    await store.apply([groupOf('orders', [frame(4)])], []);
    expectDigestsOf(store, 'orders', [frame(1), frame(4)]);
    await opened.reopen();
    expectDigestsOf(opened.store, 'orders', [frame(1), frame(4)]);
  });

  test('failed disk: a store closes while it fails, and opens with all that was acknowledged', async () => {
    await using opened = new TestStore();
    await opened.store.apply([groupOf('orders', [frame(1)])], []);
    const failure = keepFailing();
    failNextCommit(join(opened.dataDir, 'log'));
    const written = opened.store.apply([groupOf('orders', [frame(2)])], []).catch(codeOf);
    await nextTurn();
    await opened.reopen(() => failure.end());
    expect(await written).toBe('WRITE_TIMEOUT');
    expectDigestsOf(opened.store, 'orders', [frame(1)]);
  });

  test('failed disk: what the journal holds is read, backed up and kept while LMDB fails, and no more is taken', async () => {
    vi.restoreAllMocks();
    await using opened = new TestStore();
    using backup = temporaryFolder();
    const store = opened.store as LmdbStore;
    await store.apply([groupOf('orders', [frame(1)])], []);
    await store.cleaned();
    const failure = keepFailing();
    failNextCommit(join(opened.dataDir, 'log'));
    await store.apply([groupOf('orders', [frame(2)])], []);
    await store.cleaned();
    await expect(store.apply([groupOf('orders', [frame(3)])], [])).rejects.toMatchObject({
      code: 'DISK_FAILED',
    });
    expectDigestsOf(store, 'orders', [frame(1), frame(2)]);
    const { partitions, files } = await store.backup(backup.path);
    expect(partitions).toMatchObject([{ records: 2 }]);
    expect(files.map(({ path }) => path)).not.toContain('log/journal');
    await opened.reopen(() => failure.end());
    expectDigestsOf(opened.store, 'orders', [frame(1), frame(2)]);
    expect(opened.store.storeId).toBe(store.storeId);
  });

  test('failed disk: the index follows again, as if nothing had been (steps, trims)', async () => {
    await using opened = new TestStore();
    const { store } = opened;
    await store.apply(
      [
        groupOf(
          'orders',
          counters(1, 600).map((counter) => frame(counter)),
        ),
      ],
      [],
    );
    await store.cleaned();
    const [log = ''] = readdirSync(join(opened.dataDir, 'index'));
    const index = join(opened.dataDir, 'index', log);
    for (const from of [601, 701, 801]) {
      failNextCommit(index);
      await store.apply(
        [
          groupOf(
            'orders',
            counters(from, from + 99).map((counter) => frame(counter)),
          ),
        ],
        [],
      );
      await store.trim('orders', from - 300);
      await store.cleaned();
      const held = counters(from - 299, from + 99).map((counter) => frame(counter));
      expectDigestsOf(store, 'orders', held);
    }
    await store.apply([groupOf('orders', [frame(901)])], []);
    await store.cleaned();
    const held = counters(502, 901).map((counter) => frame(counter));
    expectDigestsOf(store, 'orders', held);
    await opened.reopen();
    expectDigestsOf(opened.store, 'orders', held);
  });
});
