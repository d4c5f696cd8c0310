// A store's side of a membership change: discarding a partition that has moved away and receiving one, also across a
// crash.

import { appendKey, VERSION_LOWEST } from '@mendlog/core';
import { soon } from '@mendlog/test-support/eventually';
import { counters, frame, frameOf, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

const idOf = (last: number) => new Uint8Array(16).fill(last, 15);
const appended = (counter: number) => frameOf(counter, 'v', { append: { id: idOf(counter), attempt: 0 } });

test.each(['reopen', 'crash'] as const)(
  'a discarded partition leaves no data, and can be stored again (%s)',
  async (restart) => {
    await using opened = new TestStore();
    const records = groupOf(
      'orders',
      counters(1, 600).map((counter) => frame(counter, 'value')),
    );
    await opened.store.apply([records, groupOf('kept', [frame(1)])], []);
    const { root } = opened.store.summary('orders') ?? {};
    await opened.store.trim('orders', 100);
    await opened.store.fence('orders', 500, 0);
    await opened.store.handover?.discard('orders');
    await opened[restart]();
    const { store } = opened;
    expect(store.partitions().map(({ partition }) => partition)).toEqual(['kept']);
    expect([store.head('orders'), store.trimmedTo('orders'), store.purgedTo('orders')]).toEqual([0, 0, 0]);
    await store.apply([records], []);
    await opened[restart]();
    expect(opened.store.summary('orders')).toMatchObject({ records: 600, root });
  },
);

test('discarded partitions free their space in the background while writes and trims continue', async () => {
  await using opened = new TestStore();
  const { store } = opened;
  const names = ['first', 'second'];
  const frames = counters(1, 1000).map((counter) => frame(counter, 'x'.repeat(500)));
  for (const name of [...names, 'kept']) await store.apply([groupOf(name, frames)], []);
  await store.cleaned();
  const storedBytes = () => Object.values(store.storedBytes).reduce((sum, bytes) => sum + bytes);
  const before = storedBytes();
  for (const name of names) await store.handover?.discard(name);
  await store.trim('kept', 10);
  let head = frames.length;
  const write = () => store.apply([groupOf('kept', [frame(++head)])], []).then(storedBytes);
  await soon('the space to be freed', write, (bytes) => bytes < before / 2);
  expect(store.summary('kept')).toMatchObject({ records: head - 10 });
});

test('a new replica does not report keys trimmed by the previous replica as absent', async () => {
  await using old = new TestStore();
  await using fresh = new TestStore();
  await old.store.apply([groupOf('orders', [3, 5, 8].map(appended))], []);
  expect(old.store.handover?.highestTrimmedKey('orders')).toBeUndefined();
  await old.store.trim('orders', 5);
  await old.store.cleaned();
  const highest = old.store.handover?.highestTrimmedKey('orders') ?? new Uint8Array();
  expect(highest).toEqual(appendKey(idOf(5)));
  await fresh.store.trim('orders', 5);
  await fresh.store.handover?.forgetKeys('orders', highest);
  await fresh.crash();
  const forgotten = { attempt: 0, version: VERSION_LOWEST };
  const keys = [3, 5, 6].map((last) => appendKey(idOf(last)));
  expect(fresh.store.keyStates('orders', keys)).toMatchObject([forgotten, forgotten, 'absent']);
});
