// Salvaging records from the journal, which also contains writes that the store refused. A salvage must leave those
// out.

import { TAG_BYTES } from '@mendlog/core';
import { copyAsCrashed } from '@mendlog/test-support/crash-image';
import { appendIdOf } from '@mendlog/test-support/log-lines';
import { frameOf, groupOf } from '@mendlog/test-support/records';
import { framesOf, hex } from '@mendlog/test-support/store-digests';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { kernel, secret, TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { salvageStore } from '../../src/salvage/salvage-store.ts';

const put = (n: number, key: string) => frameOf(n, 'value', { key });
const append = (n: number, attempt: number) => frameOf(n, '', { append: { id: appendIdOf(1), attempt } });
const inP = (...frames: Uint8Array[]) => [groupOf('p', frames)];

async function salvaged({ dataDir }: TestStore) {
  using image = temporaryFolder();
  copyAsCrashed(dataDir, image.path);
  await using target = new TestStore();
  const report = await salvageStore({ dataDir: image.path, kernel, secret, target: target.store });
  return { ...report, frames: framesOf(target.store, 'p').map(hex) };
}

test.each([true, false])('salvage: refused writes stay out (checkpoint: %s)', async (hasCheckpoint) => {
  await using opened = new TestStore();
  const { store } = opened;
  const deletion = frameOf(4, '', { key: 'deleted', tombstone: true });
  await store.apply(inP(append(1, 1), put(2, 'kept'), put(3, 'deleted'), deletion), []);
  await store.trim('p', 1);
  await store.fence('p', 10, 0);
  await store.purge('p', 5);
  if (hasCheckpoint) await store.checkpoint();
  await store.apply(inP(put(3, 'deleted')), [], 'repair');
  await store.apply(inP(put(8, 'kept'), append(11, 0), put(12, 'new')), []);
  const frames = [put(2, 'kept'), put(12, 'new')].map(hex);
  expect(framesOf(store, 'p').map(hex)).toEqual(frames);
  expect(await salvaged(opened)).toMatchObject({ frames, isUncertain: false });
});

test('salvage: a put that a lost record has replaced stays out, and the loss is reported', async () => {
  await using opened = new TestStore();
  await opened.store.apply(inP(put(1, 'k')), []);
  await opened.store.restoreRecords(inP(frameOf(2, '', { key: 'k' })), { tags: Buffer.alloc(TAG_BYTES, 1) });
  expect(await salvaged(opened)).toMatchObject({ frames: [], missing: new Map([['p', 1]]) });
});
