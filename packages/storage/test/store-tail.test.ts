import { frameCounter } from '@mendlog/core';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { spoilFrame, spoilFrames, spoilIndex } from '@mendlog/test-support/spoil-frame';
import { hex } from '@mendlog/test-support/store-digests';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

const WIDE = { recordsMax: 1000, bytesMax: 1_000_000 };

test('tail: a corrupt record is skipped, and delivered when it arrives again', async () => {
  await using opened = new TestStore();
  const frames = counters(1, 20).map((counter) => frame(counter, `the value of ${counter}`));
  await opened.store.apply([groupOf('a', frames)], []);
  await opened.reopen(() => spoilFrame(opened.dataDir, frames[4] as Uint8Array, 30));
  const page = opened.store.tail(WIDE);
  expect(page.records.map(({ frame }) => hex(frame))).toEqual(frames.filter((_, i) => i !== 4).map(hex));
  await opened.store.apply([groupOf('a', frames)], []);
  const { records } = opened.store.tail({ ...WIDE, after: page.cursor });
  expect(records.map(({ frame }) => hex(frame))).toEqual([hex(frames[4] as Uint8Array)]);
});

test('tail: a cursor finds new records after a full trim and an index rebuild', async () => {
  await using opened = new TestStore();
  for (const counter of counters(1, 50)) await opened.store.apply([groupOf('a', [frame(counter)])], []);
  const { cursor } = opened.store.tail(WIDE);
  await opened.store.trim('a', 50);
  await opened.store.cleaned();
  await opened.reopen(() => spoilIndex(opened.dataDir));
  for (const counter of counters(51, 60)) await opened.store.apply([groupOf('a', [frame(counter)])], []);
  const { records, atEnd } = opened.store.tail({ ...WIDE, after: cursor });
  expect({ records: records.length, atEnd }).toEqual({ records: 10, atEnd: true });
});

test('tail: a cursor advances past any number of unreadable records (records=1100)', async () => {
  await using opened = new TestStore({ compresses: false });
  const frames = counters(1, 1105).map((counter) => frame(counter, `value ${counter}.`));
  await Promise.all(frames.map((bytes) => opened.store.apply([groupOf('a', [bytes])], [])));
  await opened.store.cleaned();
  await opened.reopen(() => spoilFrames(opened.dataDir, frames.slice(0, 1100), 30));
  const first = opened.store.tail(WIDE);
  expect({ records: first.records.length, atEnd: first.atEnd }).toEqual({ records: 0, atEnd: false });
  const second = opened.store.tail({ ...WIDE, after: first.cursor });
  expect(second.records.map(({ frame }) => hex(frame))).toEqual(frames.slice(1100).map(hex));
  expect(second.atEnd).toBe(true);
});

test('tail: with counterMax, a page has only the records up to that counter, and passes the others', async () => {
  await using opened = new TestStore();
  for (const batch of [counters(10, 2000), [3], counters(2001, 2005), [9, 2006]])
    await opened.store.apply(
      [
        groupOf(
          'a',
          batch.map((counter) => frame(counter)),
        ),
      ],
      [],
    );
  for (const isCompressed of [false, true]) {
    if (isCompressed) await opened.store.compress();
    const { records, cursor, atEnd } = opened.store.tail({ ...WIDE, counterMax: 9 });
    expect(records.map(({ frame }) => frameCounter(frame))).toEqual([3, 9]);
    expect({ cursor, atEnd }).toEqual({ cursor: opened.store.arrivalEnd(), atEnd: true });
  }
});

test('tail: a page that finds nothing stops after a bounded number of blocks (blocks=4200)', async () => {
  await using opened = new TestStore({ compresses: false, settings: { blockBytes: 200 } });
  const frames = counters(10, 4209).map((counter) => frame(counter, 'x'.repeat(200)));
  await Promise.all([...frames, frame(3)].map((one) => opened.store.apply([groupOf('a', [one])], [])));
  const first = opened.store.tail({ ...WIDE, counterMax: 9 });
  expect(first).toMatchObject({ records: [], atEnd: false });
  const second = opened.store.tail({ ...WIDE, counterMax: 9, after: first.cursor });
  expect([second.records.map(({ frame }) => frameCounter(frame)), second.atEnd]).toEqual([[3], true]);
});
