// The range scans with which searches read a replica. They return packed frames, and verify every frame.
import { itemsOf, type Store } from '@mendlog/core';
import { counters, frame, frameOf, groupOf, version } from '@mendlog/test-support/records';
import { spoilFrame } from '@mendlog/test-support/spoil-frame';
import { EVERYTHING, hex, UNBOUNDED } from '@mendlog/test-support/store-digests';
import { TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';

const record = (counter: number) => frame(counter, `record ${counter} `.repeat(20));

function scanned(store: Store, range = EVERYTHING, bytesMax = UNBOUNDED) {
  const scan = store.scanRange?.('logs', range, bytesMax);
  return scan && { frames: [...itemsOf(scan.frames)].map(hex), next: scan.next };
}

/** Odd and even counters arrive apart and out of order, between the records of another partition. */
async function filled(): Promise<TestStore> {
  const opened = new TestStore({ compresses: false });
  for (const part of [counters(201, 400), counters(1, 200)])
    for (const parity of [0, 1]) {
      const frames = part.filter((counter) => counter % 2 === parity).map(record);
      await opened.store.apply([groupOf('other', frames), groupOf('logs', frames)], []);
    }
  await opened.reopen();
  return opened;
}

test('scan: returns the records of a range in whatever order they arrived, and where to continue', async () => {
  await using opened = await filled();
  const frames = (from: number, to: number) => counters(from, to).map(record).map(hex);
  expect(scanned(opened.store)).toEqual({ frames: frames(1, 400), next: undefined });
  const range = { ...EVERYTHING, from: version(150), limit: 100 };
  expect(scanned(opened.store, range)).toEqual({ frames: frames(150, 249), next: version(250) });
  expect(scanned(opened.store, range, 1)).toEqual({ frames: frames(150, 150), next: version(151) });
  await opened.store.trim('logs', 390);
  expect(scanned(opened.store)?.frames).toEqual(frames(391, 400));
});

test('scan: a record larger than the reused buffer is returned whole', async () => {
  await using opened = new TestStore({ compresses: false });
  const frames = [record(1), frame(2, 'x'.repeat(1_000_000)), record(3)];
  await opened.store.apply([groupOf('logs', frames)], []);
  await opened.reopen();
  expect(scanned(opened.store)?.frames).toEqual(frames.map(hex));
});

test.each([
  ['value', (dataDir: string) => spoilFrame(dataDir, record(77), 40)],
  ['format', (dataDir: string) => spoilFrame(dataDir, record(77), 0)],
])('scan: declines a range with a corrupt %s, and serves the others', async (_, spoil) => {
  await using opened = await filled();
  await opened.reopen(() => spoil(opened.dataDir));
  expect(scanned(opened.store)).toBeUndefined();
  expect(scanned(opened.store, { ...EVERYTHING, from: version(201) })?.frames).toHaveLength(200);
});

test('scan: reads around the records that were replaced, before and after their entry is compacted', async () => {
  await using opened = new TestStore({ compresses: false });
  const put = (counter: number, key: number) => frameOf(counter, 'value', { key: `key ${key}` });
  const first = counters(1, 30).map((key) => put(key, key));
  await opened.store.apply([groupOf('logs', first)], []);
  const live = new Map(first.map((bytes, i) => [i + 1, bytes]));
  for (const [round, keys] of [[2, 3, 9], counters(11, 28)].entries()) {
    const puts = keys.map((key) => put(100 * (round + 1) + key, key));
    await opened.store.apply([groupOf('logs', puts)], []);
    await opened.store.cleaned();
    await opened.reopen();
    for (const [i, key] of keys.entries()) {
      live.delete(key);
      live.set(key, puts[i] as Uint8Array);
    }
    expect(scanned(opened.store)?.frames).toEqual([...live.values()].map(hex));
  }
});
