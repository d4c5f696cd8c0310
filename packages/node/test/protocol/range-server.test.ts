// Requests for many ranges are served in slices, with the result of serving them at once.
import { LIMITS, MendlogError } from '@mendlog/core';
import { PAGE_BYTES_MAX, type RangeRequest, serveRangeRequest } from '@mendlog/core/quorum';
import { counters, frame, groupOf, version } from '@mendlog/test-support/records';
import { kernel, TestStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { serveRanges } from '../../src/protocol/range-server.ts';

const ids = counters(1, 200).map((n) => (n * 37) % 250);
const ranges = ids.map((n) => ({ from: version(n), to: version(n), limit: 8 }));
const requests: RangeRequest[] = [
  { ask: 'pages', partition: 'p', ranges },
  { ask: 'digests', partition: 'p', ranges },
  { ask: 'listings', partition: 'p', ranges, withFrames: true },
  { ask: 'frames', partition: 'p', versions: ids.map((n) => version(n)) },
];

/** Each reading of its clock takes `stepMs`. */
function clock(stepMs: number) {
  let nowMs = 0;
  const runtime = {
    turns: 0,
    now: () => {
      nowMs += stepMs;
      return nowMs;
    },
    nextIteration: async () => void runtime.turns++,
  };
  return runtime;
}

async function storeOf(records: number, value: string): Promise<TestStore> {
  const opened = new TestStore();
  const frames = counters(1, records).map((n) => frame(n, value));
  await opened.store.apply([groupOf('p', frames)], []);
  return opened;
}

test.each(requests)(
  'range server: yields between slow slices, with the same response ($ask)',
  async (request) => {
    await using opened = await storeOf(220, 'tea');
    const { store } = opened;
    const whole = serveRangeRequest(store, kernel, request);
    for (const [runtime, turns] of [
      [clock(0), 0],
      [clock(40), 6],
    ] as const) {
      expect(await serveRanges({ runtime, store, kernel }, request)).toEqual(whole);
      expect(runtime.turns).toBe(turns);
    }
  },
);

test('range server: a replica that falls out of sync between two slices does not respond', async () => {
  await using opened = await storeOf(220, 'tea');
  const runtime = clock(40);
  const check = () => {
    if (runtime.turns > 0) throw new MendlogError('NO_VOTE', 'recovering');
  };
  const served = serveRanges({ runtime, store: opened.store, kernel }, requests[1] as RangeRequest, check);
  await expect(served).rejects.toMatchObject({ code: 'NO_VOTE' });
});

test('range server: slices together stay within the bytes and records of one response', async () => {
  await using opened = await storeOf(250, 'x'.repeat(20_000));
  const parts = { runtime: clock(0), store: opened.store, kernel };
  const bytesOf = (frames: readonly Uint8Array[]) => frames.reduce((sum, { length }) => sum + length, 0);
  const { pages } = await serveRanges(parts, { ask: 'pages', partition: 'p', ranges });
  expect(pages).toHaveLength(96);
  expect(bytesOf(pages.flatMap(({ frames }) => frames))).toBeLessThanOrEqual(PAGE_BYTES_MAX);
  const versions = ids.map((n) => version(n));
  const { frames, reached } = await serveRanges(parts, { ask: 'frames', partition: 'p', versions });
  expect([frames.length, reached]).toEqual([96, 96]);

  await using small = await storeOf(100, '');
  const wide = ids.map(() => ({ from: version(1), to: version(100), limit: 100 }));
  const many = await serveRanges(
    { ...parts, store: small.store },
    { ask: 'pages', partition: 'p', ranges: wide },
  );
  expect(many.pages.flatMap(({ frames }) => frames).length).toBeLessThanOrEqual(LIMITS.batchRecordsMax);
  expect(many.pages).toHaveLength(32);
});
