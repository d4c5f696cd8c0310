// What pinned heads keep, and their bounds, on a log in memory.
import {
  encodeFrame,
  frameCounter,
  framePutKey,
  keyText,
  MendlogError,
  originFromBits,
  packItems,
} from '@mendlog/core';
import type { KeyQuery } from '@mendlog/core/quorum';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PinnedHeads } from '../../../src/extensions/conditional-writes/pinned-snapshots.ts';

const partition = 'p@serial';

/** A log whose key reads return one record at most. */
function pinnedLog(limits: object = {}) {
  const log = new Map<string | undefined, Uint8Array>();
  const readKeys = vi.fn(
    async (queries: readonly KeyQuery[]): Promise<object[]> =>
      queries.map(({ key }, i) =>
        i > 0
          ? { ok: false, error: { code: 'TOO_LARGE' } }
          : { ok: true, frame: log.get(keyText(key.subarray(1))) },
      ),
  );
  const timers = new Set<() => void>();
  const runtime = {
    ...systemRuntime,
    setTimeout: (callback: () => void) => ({ unref: () => timers.add(callback) && callback }),
    clearTimeout: (callback: () => void) => timers.delete(callback),
  };
  const options = { runtime, keyReads: { read: readKeys } };
  const pins = new PinnedHeads(options as unknown as ConstructorParameters<typeof PinnedHeads>[0], {
    partitionsMax: 9,
    bytesMax: 2 ** 30,
    idleMsMin: 1,
    ...limits,
  });
  onTestFinished(() => pins.endAll());
  const ballot = { head: 0, confirm: vi.fn(async () => {}) };
  const put = async (keys: string, bytes = 1) => {
    const frames = Array.from(keys, (key) => {
      const version = { counter: ++ballot.head, origin: originFromBits(1n) };
      return encodeFrame({ version, timeMs: 1, key, value: new Uint8Array(bytes) });
    });
    await pins.keepReplaced(packItems(partition, frames));
    for (const frame of frames) log.set(framePutKey(frame), frame);
  };
  const pin = () => pins.pin(partition, ballot) && ballot.head;
  /** The counters of the replaced records at a head, or undefined if it is not pinned. */
  const keptAt = async (head: number) =>
    (await pins.replacedSince(partition, head))?.frames.map(frameCounter);
  const endPeriod = () => {
    for (const callback of [...timers]) if (timers.delete(callback)) callback();
  };
  return { pins, put, pin, keptAt, endPeriod, ballot, readKeys };
}

test('pins: each head has the records that it held, and a key is read once for each', async () => {
  const { put, pin, keptAt, readKeys } = pinnedLog();
  await put('abc');
  expect(pin()).toBe(3);
  await put('ax');
  expect(pin()).toBe(5);
  for (let i = 0; i < 10; i++) await put('ab');
  expect([await keptAt(3), await keptAt(5)]).toEqual([
    [1, 2],
    [4, 2],
  ]);
  expect([await keptAt(2), await keptAt(25)]).toEqual([undefined, undefined]);
  expect(readKeys).toHaveBeenCalledTimes(4);
});

test('pins: a head stays while it is read in each period, and frees its memory afterwards', async () => {
  const { put, pin, keptAt, endPeriod } = pinnedLog({ bytesMax: 25_000 });
  await put('a', 10_000);
  for (let head = 1; head < 10; head++) {
    pin();
    await put('a', 10_000);
    endPeriod();
    expect([await keptAt(head - 2), await keptAt(head)]).toEqual([undefined, [head]]);
    endPeriod();
  }
  endPeriod();
  expect(await keptAt(9)).toBeUndefined();
});

test('pins: a node has them for a limited number of partitions', () => {
  const { pins, pin, ballot, endPeriod } = pinnedLog({ partitionsMax: 1 });
  pin();
  expect(pins.pin('other@serial', ballot)).toBe(false);
  endPeriod();
  endPeriod();
  expect(pins.pin('other@serial', ballot)).toBe(true);
});

test('pins: end when the memory is used up, which new keys do not do', async () => {
  const { put, pin, keptAt, ballot } = pinnedLog({ bytesMax: 25_000 });
  for (const fresh of 'xy') {
    await put('abc', 10_000);
    pin();
    const { head } = ballot;
    await put(fresh, 100_000);
    await put('ab');
    expect(await keptAt(head)).toEqual([head - 2, head - 1]);
    await put('c');
    expect(await keptAt(head)).toBeUndefined();
  }
});

test('pins: reach back to an earlier head only from one that is still pinned', async () => {
  const { pins, put, pin, keptAt } = pinnedLog();
  await put('abc');
  pin();
  pins.pinUnchanged(partition, { from: 1, to: 2 });
  expect(await keptAt(1)).toBeUndefined();
  pins.pinUnchanged(partition, { from: 1, to: 3 });
  await put('ab');
  expect(await keptAt(1)).toEqual([1]);
});

test.each(['takeover', 'failed read', 'too many reads'])('pins: end after %s', async (cause) => {
  const { put, pin, keptAt, ballot, readKeys } = pinnedLog();
  await put('a');
  pin();
  if (cause === 'takeover') ballot.confirm.mockRejectedValue(new MendlogError('OVERLOADED', 'replaced'));
  if (cause === 'failed read') readKeys.mockResolvedValue([{ ok: false, error: { code: 'READ_TIMEOUT' } }]);
  await put(cause === 'too many reads' ? 'abcdefghijklmnopqrstuvwxyz' : 'a');
  expect(await keptAt(1)).toBeUndefined();
  expect(readKeys).toHaveBeenCalledTimes(cause === 'too many reads' ? 16 : 1);
});
