// The pages and bounds of pinned heads, on a log in memory.
import {
  decodeItems,
  encodeFrame,
  frameCounter,
  framePutKey,
  frameVersion,
  keyText,
  MendlogError,
  originFromBits,
  packItems,
  type VersionRange,
  versionAfter,
} from '@mendlog/core';
import type { KeyQuery } from '@mendlog/core/quorum';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test, vi } from 'vitest';
import { PinnedHeads } from '../../../src/extensions/conditional-writes/pinned-heads.ts';
import type { LastRecords } from '../../../src/replica/extension-host.ts';

const partition = 'p@serial';

/** A log whose scans return three records at most, and whose key reads one. */
function pinnedLog(limits: object = {}) {
  let [log, head]: [Uint8Array[], number] = [[], 0];
  const scan = async (_: string, { from, to }: VersionRange) => {
    const rest = log.filter((one) => frameCounter(one) >= from.counter && frameCounter(one) <= to.counter);
    const next = rest.length > 3 ? versionAfter(frameVersion(rest[2] as Uint8Array)) : undefined;
    return { frames: rest.slice(0, 3), next };
  };
  const readKeys = vi.fn(
    async (queries: readonly KeyQuery[]): Promise<object[]> =>
      queries.map(({ key }, i) =>
        i > 0
          ? { ok: false, error: { code: 'TOO_LARGE' } }
          : { ok: true, frame: log.find((one) => framePutKey(one) === keyText(key.subarray(1))) },
      ),
  );
  const options = { runtime: systemRuntime, incarnation: 'a', records: { scan }, coordinator: { readKeys } };
  const pins = new PinnedHeads(options as unknown as ConstructorParameters<typeof PinnedHeads>[0], {
    pinsMax: 9,
    bytesMax: 2 ** 30,
    idleMsMax: 60_000,
    ...limits,
  });
  const confirm = vi.fn(async () => {});
  const put = async (keys: string, bytes = 1) => {
    const frames = Array.from(keys, (key) => {
      const version = { counter: ++head, origin: originFromBits(1n) };
      return encodeFrame({ version, timeMs: 1, key, value: new Uint8Array(bytes) });
    });
    await pins.keepReplaced(packItems(partition, frames));
    log = [...log.filter((one) => !keys.includes(framePutKey(one) ?? '')), ...frames];
  };
  const pin = (after = 0) => pins.add({ partition, after }, { head, confirm });
  /** The counters of each remaining page, or undefined if the pin ends first. */
  const pagesOf = async (first: LastRecords): Promise<number[][] | undefined> => {
    const pages: number[][] = [];
    for (let { rest } = first; rest !== undefined;) {
      const page = await pins.read({ partition, ...rest });
      if (page?.packed === undefined) return undefined;
      pages.push(decodeItems(page.packed).map(frameCounter));
      rest = page.rest;
    }
    return pages;
  };
  return { pins, put, pin, pagesOf, confirm, readKeys };
}

test('pin: its pages have each record of its head once, in order and within the page size', async () => {
  const { put, pin, pagesOf } = pinnedLog();
  await put('abcdefgh', 900_000);
  const [early, late] = [pin(), pin(5)];
  await put('bcdhx');
  await put('bx');
  expect(await pagesOf(early)).toEqual([
    [1, 2],
    [3, 4],
    [5, 6],
    [7, 8],
  ]);
  expect((await pagesOf(late))?.flat()).toEqual([6, 7, 8]);
  expect(await pagesOf(early)).toBeUndefined();
});

test('pin: serves no other partition, and no page before the last one that was requested', async () => {
  const { pins, put, pin } = pinnedLog();
  await put('abcdefgh');
  const request = { partition, after: 2, pin: pin().rest?.pin };
  expect(await pins.read({ ...request, partition: 'other@serial' })).toBeUndefined();
  expect(await pins.read(request)).toEqual(await pins.read(request));
  expect(await pins.read({ ...request, after: 1 })).toBeUndefined();
});

test('pin: a node has a limited number, and frees those of readers that have left', async () => {
  const { put, pin, pagesOf } = pinnedLog({ pinsMax: 1, idleMsMax: 20 });
  await put('a');
  const left = pin();
  expect(pin()).toEqual({ head: 1 });
  await expect.poll(() => pin().rest).toBeDefined();
  expect(await pagesOf(left)).toBeUndefined();
});

test('pin: ends when the memory is used up, which new keys and records that were read do not do', async () => {
  const { put, pin, pagesOf } = pinnedLog({ bytesMax: 25_000 });
  for (let round = 0; round < 2; round++) {
    await put('abc', 10_000);
    const [whole, last] = [pin(), pin(7 * round + 2)];
    await put('x', 100_000);
    await put('abc', 10_000);
    expect([await pagesOf(whole), await pagesOf(last)]).toEqual([undefined, [[7 * round + 3]]]);
  }
});

test.each(['takeover', 'failed read', 'too many reads'])('pin: ends after %s', async (cause) => {
  const { put, pin, pagesOf, confirm, readKeys } = pinnedLog();
  await put('a');
  const first = pin();
  if (cause === 'takeover') confirm.mockRejectedValue(new MendlogError('OVERLOADED', 'replaced'));
  if (cause === 'failed read') readKeys.mockResolvedValue([{ ok: false, error: { code: 'READ_TIMEOUT' } }]);
  await put(cause === 'too many reads' ? 'abcdefghijklmnopqrstuvwxyz' : 'a');
  expect(await pagesOf(first)).toBeUndefined();
  expect(readKeys).toHaveBeenCalledTimes(cause === 'too many reads' ? 16 : 1);
});
