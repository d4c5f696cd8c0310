// Who held the keys of appends that were made again and trimmed is in the log before their records leave the index.
import { unpackAppendClaims } from '@mendlog/core';
import { expect, test } from 'vitest';
import { fillDiskWhere } from '../../support/full-disk.js';
import { frameOf, groupOf } from '../../support/records.js';
import { TestStore } from '../../support/test-store.js';

/** How many commits to the log pass before the one that fails. */
const disk = { passing: Number.POSITIVE_INFINITY };
fillDiskWhere((folder) => folder.endsWith('log') && disk.passing-- === 0);

test('retried appends: a full disk keeps them from the log no longer than it is full', async () => {
  await using opened = new TestStore();
  const append = { id: new Uint8Array(16).fill(7), attempt: 2 };
  await opened.store.apply([groupOf('jobs', [frameOf(1, 'once', { append })])], []);
  await opened.store.cleaned();
  // The watermark is written, and what the trim is about to take is not.
  disk.passing = 1;
  await opened.store.trim('jobs', 1);
  expect(disk.passing).toBeLessThan(0);
  await opened.store.trim('jobs', 1);
  await opened.store.cleaned();
  await opened.reopen();
  expect(unpackAppendClaims(opened.store.retriedAppends('jobs'))).toMatchObject([{ attempt: 2 }]);
});
