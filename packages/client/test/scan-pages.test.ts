import { encodeFrame, LIMITS, VERSION_HIGHEST, VERSION_LOWEST, type VersionRange } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { scanPages } from '../src/reads/scan-pages.ts';

const ORIGIN = '0000000000001';
const RECORDS = 12_000;

function frameAt(counter: number): Uint8Array {
  return encodeFrame({ version: { counter, origin: ORIGIN }, timeMs: 0, value: new Uint8Array(1) });
}

/** Serves pages of records with the counters 1 to 12,000, and records the requests. */
function served() {
  const requested: VersionRange[] = [];
  const fetch = async (range: VersionRange) => {
    requested.push(range);
    const first = Math.max(1, range.from.counter);
    const frames = Array.from({ length: Math.min(range.limit, RECORDS - first + 1) }, (_, i) =>
      frameAt(first + i),
    );
    const next = first + frames.length;
    return { frames, next: next > RECORDS ? undefined : { counter: next, origin: ORIGIN } };
  };
  return { requested, fetch };
}

const ALL = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: Number.POSITIVE_INFINITY };

test('scan: pages grow, and are prefetched from the third on', async () => {
  const { requested, fetch } = served();
  const requestsAtPage: number[] = [];
  let records = 0;
  for await (const frames of scanPages(systemRuntime, ALL, fetch)) {
    requestsAtPage.push(requested.length);
    records += frames.length;
  }
  expect(records).toBe(RECORDS);
  expect(requested.map(({ limit }) => limit)).toEqual([1000, 1000, ...Array(3).fill(LIMITS.batchRecordsMax)]);
  expect(requestsAtPage).toEqual([1, 3, 4, 5, 5]);
});

test('scan: no more than the limit is requested, and nothing for a limit of 0', async () => {
  for (const limit of [0, 1, 1500]) {
    const { requested, fetch } = served();
    let records = 0;
    for await (const frames of scanPages(systemRuntime, { ...ALL, limit }, fetch)) records += frames.length;
    expect(records).toBe(limit);
    expect(requested.reduce((sum, range) => sum + range.limit, 0)).toBe(limit);
  }
});

test('scan: a page that was fetched ahead fails when it is read, and not before', async () => {
  const { requested, fetch } = served();
  const pages = scanPages(systemRuntime, ALL, async (range) => {
    if (requested.length === 2) throw new Error('the third page is lost');
    return await fetch(range);
  });
  await pages.next();
  expect((await pages.next()).value).toHaveLength(1000);
  await expect(pages.next()).rejects.toThrow('the third page is lost');
});
