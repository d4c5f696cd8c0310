// Shipping of compressed blocks from one store to another as they are on disk, without compressing them again.
import type { Shipment } from '@mendlog/core';
import { type StreamedPage, streamedPage } from '@mendlog/core/repair';
import {
  appendIdOf,
  arrivedAfter,
  joined,
  keyedLineFrame,
  lineFrame,
  rangesOf,
  requestOf,
  writeLines,
} from '@mendlog/test-support/log-lines';
import { counters, groupOf, version } from '@mendlog/test-support/records';
import { seededNumbers } from '@mendlog/test-support/seeded-bytes';
import { spoilBlock } from '@mendlog/test-support/spoil-frame';
import { expectDigestsOf, framesOf } from '@mendlog/test-support/store-digests';
import { TestStore } from '@mendlog/test-support/test-store';
import { pack, unpack } from 'msgpackr';
import { afterEach, expect, test, vi } from 'vitest';
import { compressionThread } from '../../src/store/compression-thread.ts';

const LINES = 12_000;
const ALL = { from: 0, to: 63_999 };

afterEach(() => vi.restoreAllMocks());

async function source(lines = LINES) {
  const opened = new TestStore();
  await writeLines(opened.store, 'p', lines);
  await opened.store.compress();
  return opened;
}

/** Returns the number of records that were sent. */
async function ship(sender: TestStore, { store }: TestStore, range = ALL) {
  let sent = 0;
  for (let from: number | undefined = range.from; from !== undefined;) {
    const shipment: Shipment | undefined = sender.store.shipping?.read('p', { ...range, from });
    const page: StreamedPage = streamedPage(sender.store, 'p', { ...range, from });
    const groups = (shipment && store.shipping?.unpack('p', shipment.packed)) ?? [page.records];
    await store.apply(groups, [], { purgedTo: 0 });
    for (const { ends } of groups) sent += ends.length;
    from = (shipment ?? page).next;
  }
  return sent;
}

test('shipping: each record is sent once and in order, and is searchable without being compressed again', async () => {
  await using sender = await source();
  await using receiver = new TestStore();
  const compress = vi.spyOn(compressionThread, 'compress');
  expect(await ship(sender, receiver)).toBe(LINES);
  await receiver.reopen();
  expect(compress).not.toHaveBeenCalled();
  expect(receiver.store.storedBytes).toEqual(sender.store.storedBytes);
  expect(joined(arrivedAfter(receiver.store).map(({ frame }) => frame))).toBe(
    joined(framesOf(sender.store, 'p')),
  );
  expect(rangesOf(receiver.store, 'p', requestOf(77)).flatMap(({ blocks }) => blocks)).toHaveLength(1);
  expect((await receiver.store.verify()).findings).toEqual([]);
});

test('shipping: the records survive a crash before the checkpoint', async () => {
  await using sender = await source(3000);
  await using receiver = new TestStore();
  await ship(sender, receiver);
  await receiver.crash();
  expectDigestsOf(receiver.store, 'p', framesOf(sender.store, 'p'));
});

test('shipping: handles superseded, late and trimmed records, and records that the receiver already has or has replaced', async () => {
  await using sender = await source();
  await using receiver = new TestStore();
  const retry = (n: number) => lineFrame(LINES + n, { append: { id: appendIdOf(n), attempt: 1 } });
  const late = counters(1, 600).map((n) => lineFrame(20 * n, { version: version(20 * n, 2) }));
  await sender.store.apply([groupOf('p', [...late, retry(3000)])], []);
  await sender.store.trim('p', 100);
  await sender.store.compress();
  await receiver.store.apply([groupOf('p', [keyedLineFrame(5000), retry(7000)])], []);
  await ship(sender, receiver);
  await sender.store.apply([groupOf('p', [retry(7000)])], []);
  await receiver.reopen();
  expect(joined(framesOf(receiver.store, 'p'))).toBe(joined(framesOf(sender.store, 'p')));
  expect((await receiver.store.verify()).findings).toEqual([]);
});

test('shipping: stays within the range, and leaves out a corrupt block', async () => {
  await using sender = await source();
  await using receiver = new TestStore();
  expect(await ship(sender, receiver, { from: 4001, to: 7000 })).toBe(3000);
  await sender.reopen(() => spoilBlock(sender.dataDir));
  expect(await ship(sender, receiver)).toBeLessThan(LINES);
  expect(sender.store.integrity.damaged()).toHaveLength(1);
  expectDigestsOf(receiver.store, 'p', framesOf(sender.store, 'p'));
});

test('shipping: a store without compression accepts no blocks', async () => {
  await using opened = new TestStore({ compresses: false });
  expect(opened.store.shipping).toBeUndefined();
});

test('shipping: a corrupted shipment is refused or yields the same records, and its size is bounded (seed=1)', async () => {
  await using sender = await source(200);
  const { shipping } = sender.store;
  const packed = shipping?.read('p', ALL)?.packed ?? new Uint8Array(0);
  const outcomeOf = (bytes: Uint8Array) => {
    try {
      return joined(shipping?.unpack('p', bytes).map((group) => group.bytes) ?? []);
    } catch (thrown) {
      return (thrown as { code: string }).code;
    }
  };
  const intact = joined([Buffer.concat(framesOf(sender.store, 'p'))]);
  expect(outcomeOf(packed)).toBe(intact);
  const next = seededNumbers(1);
  for (let round = 0; round < 2000; round++) {
    const changed = packed.slice(0, round % 10 === 0 ? next() % packed.length : undefined);
    changed[next() % (round % 2 === 0 ? 200 : packed.length)] = next();
    expect([intact, 'MALFORMED'], `round ${round}`).toContain(outcomeOf(changed));
  }
  expect(outcomeOf(pack(Array(1000).fill(unpack(packed)[0])))).toBe('MALFORMED');
});
