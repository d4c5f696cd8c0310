// Tombstone purges in the LMDB store. A deleted record may still be in the log, but never returns after an index
// rebuild, a restart or a restore.

import { MendlogError, putKey } from '@mendlog/core';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { spoilFrame, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { expectDigestsOf, framesOf, hex, UNBOUNDED } from '@mendlog/test-support/store-digests';
import { TestStore } from '@mendlog/test-support/test-store';
import { describe, expect, test, vi } from 'vitest';
import { readMeta, writeMeta } from '../../src/data-dir/meta-file.ts';
import { Journal } from '../../src/engine/journal/journal.ts';

const PER_ENTRY = 40;
const large = (counter: number) => frame(counter, 'x'.repeat(200));
const put = (counter: number, key: string) => frameOf(counter, `v${counter}`, { key });
const tombstone = (counter: number, key: string) => frameOf(counter, '', { key, tombstone: true });

/** Records that stay, in each entry one put of k among them, and in the last one a tombstone; `above` lie above it. */
async function fill({
  store,
}: TestStore): Promise<{ held: Uint8Array[]; above: Uint8Array[]; deletedAt: number }> {
  const held: Uint8Array[] = [];
  for (let entry = 0; entry < 3; entry++) {
    const first = 1 + entry * PER_ENTRY;
    const kept = counters(first + 1, first + PER_ENTRY - 1).map(large);
    await store.apply([groupOf('orders', [put(first, 'k'), ...kept])], []);
    held.push(...kept);
  }
  const deletedAt = 3 * PER_ENTRY + 1;
  const above = counters(deletedAt + 1, deletedAt + PER_ENTRY).map(large);
  await store.apply([groupOf('orders', [tombstone(deletedAt, 'k'), ...above])], []);
  await store.cleaned();
  return { held, above, deletedAt };
}

async function loseTheIndex(opened: TestStore): Promise<void> {
  await opened.reopen(() => {
    spoilIndex(opened.dataDir);
  });
  await opened.store.cleaned();
}

async function expectPurged(opened: TestStore, held: readonly Uint8Array[]): Promise<void> {
  for (const when of ['now', 'after a restart', 'after an index rebuild']) {
    if (when === 'after a restart') await opened.reopen();
    if (when === 'after an index rebuild') await loseTheIndex(opened);
    await opened.store.cleaned();
    expect(framesOf(opened.store, 'orders').map(hex), when).toEqual(held.map(hex));
    expectDigestsOf(opened.store, 'orders', held);
    expect(opened.store.keyStates('orders', [putKey('k')]), when).toEqual(['absent']);
    expect((await opened.store.verify()).findings, when).toEqual([]);
  }
}

describe('purge', () => {
  test('purge: deleted records stay deleted after an index rebuild, though their entries are live', async () => {
    await using opened = new TestStore({ compresses: false });
    const { held, above, deletedAt } = await fill(opened);
    await opened.store.fence('orders', deletedAt, 0);
    await opened.store.purge('orders', deletedAt);
    await expectPurged(opened, [...held, ...above]);
  });

  test('purge: a replica that did not take part in the purge decision also drops the records from its log', async () => {
    await using opened = new TestStore({ compresses: false });
    const { held, above, deletedAt } = await fill(opened);
    await opened.store.purge('orders', deletedAt);
    await expectPurged(opened, above);
    // What a session brings stays.
    await opened.store.apply([groupOf('orders', held)], [], { purgedTo: deletedAt });
    await expectPurged(opened, [...held, ...above]);
    // Where the others know of no tombstone, that of this one is gone as well, and hides nothing.
    await opened.store.apply([groupOf('orders', [put(1, 'k')])], [], { purgedTo: deletedAt });
    await loseTheIndex(opened);
    expect(framesOf(opened.store, 'orders').map(hex)).toEqual([put(1, 'k'), ...held, ...above].map(hex));
    expect((await opened.store.verify()).findings).toEqual([]);
  });

  test('purge: an append superseded by a purged retry does not reappear, even above the purge watermark', async () => {
    await using opened = new TestStore({ compresses: false });
    const append = (counter: number, attempt: number) =>
      frameOf(counter, `v${counter}`, { append: { id: new Uint8Array(16).fill(7), attempt } });
    const above = counters(200, 240).map(large);
    await opened.store.apply([groupOf('orders', [...above, append(250, 0)])], []);
    await opened.store.apply([groupOf('orders', [append(5, 1), large(6)])], [], 'repair');
    await opened.store.purge('orders', 100);
    await expectPurged(opened, above);
  });

  test('purge: a corrupt tombstone is removed with its key', async () => {
    await using opened = new TestStore({ compresses: false });
    const { held, above, deletedAt } = await fill(opened);
    await opened.store.fence('orders', deletedAt, 0);
    await opened.reopen(() => spoilFrame(opened.dataDir, tombstone(deletedAt, 'k'), 28));
    expect(opened.store.readKeys('orders', [putKey('k')], UNBOUNDED)).toEqual([]);
    await opened.store.purge('orders', deletedAt);
    await expectPurged(opened, [...held, ...above]);
  });

  test('fence: a store restored from a backup has no fence', async () => {
    await using opened = new TestStore({ compresses: false });
    const { deletedAt } = await fill(opened);
    await opened.store.fence('orders', 50, 0);
    await opened.store.purge('orders', 50);
    await opened.store.fence('orders', deletedAt, 50);
    await opened.reopen();
    expect(opened.store.summary('orders')).toMatchObject({ fencedTo: deletedAt, purgedTo: 50 });
    await opened.reopen(() => {
      writeMeta(opened.dataDir, { ...readMeta(opened.dataDir), storeId: 'another' });
    });
    expect(opened.store.summary('orders')).toMatchObject({
      fencedTo: 50,
      purgedTo: 50,
      head: deletedAt + PER_ENTRY,
    });
  });

  test('purge: a failed purge changes nothing and can be retried', async () => {
    await using opened = new TestStore({ compresses: false });
    const { held, above, deletedAt } = await fill(opened);
    await opened.store.fence('orders', deletedAt, 0);
    const failure = new MendlogError('DISK_FAILED', 'the disk fails, says the test');
    using _ = vi.spyOn(Journal.prototype, 'write').mockRejectedValueOnce(failure);
    await expect(opened.store.purge('orders', deletedAt)).rejects.toBe(failure);
    await loseTheIndex(opened);
    expect(framesOf(opened.store, 'orders').map(hex)).toEqual(
      [...held, tombstone(deletedAt, 'k'), ...above].map(hex),
    );
    await opened.store.purge('orders', deletedAt);
    await expectPurged(opened, [...held, ...above]);
  });
});
