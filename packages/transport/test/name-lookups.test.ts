// Lookups of host names that are slow, fail or never end.
import type { LookupAddress } from 'node:dns';
import { fakeTimersOf } from '@mendlog/test-support/fake-timers';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LOOKUP_WAIT_MS, NAMES_MAX, NameLookups } from '../src/name-lookups.ts';
import { systemRuntime } from '../src/system-runtime.ts';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);
beforeEach(() => useFakeTimers());
afterEach(() => useRealTimers());

const at = (host: number): LookupAddress[] => [{ address: `127.0.0.${host}`, family: 4 }];

/** Lookups end when the test answers them, with addresses or an error code. */
function resolver() {
  const inFlight: { name: string; end(result: LookupAddress[] | string): void }[] = [];
  const names = new NameLookups(
    systemRuntime,
    (name) =>
      new Promise((resolve, reject) => {
        inFlight.push({
          name,
          end: (result) => (Array.isArray(result) ? resolve(result) : reject({ code: result })),
        });
      }),
  );
  const answer = (result: LookupAddress[] | string) => {
    inFlight.shift()?.end(result);
    return vi.advanceTimersByTimeAsync(0);
  };
  const resolve = async (name: string, result?: LookupAddress[] | string) => {
    const resolution = names.resolve(name);
    await (result === undefined ? vi.advanceTimersByTimeAsync(LOOKUP_WAIT_MS.unknown) : answer(result));
    return resolution;
  };
  return { resolve, answer, asked: () => inFlight.map(({ name }) => name) };
}

test('lookups: attempts share one lookup, whose late answer serves the next attempt', async () => {
  const { resolve, answer, asked } = resolver();
  const problem = 'the DNS lookup of a has no answer yet';
  for (let i = 0; i < 3; i++) expect(await resolve('a')).toEqual({ addresses: [], problem });
  expect(asked()).toEqual(['a']);
  await answer(at(1));
  expect(await resolve('a')).toEqual({ addresses: at(1), problem });
});

test('lookups: each attempt asks again, and falls back on the last good address', async () => {
  const { resolve } = resolver();
  for (const host of [1, 2]) expect(await resolve('a', at(host))).toEqual({ addresses: at(host) });
  expect(await resolve('a', 'EAI_AGAIN')).toEqual({
    addresses: at(2),
    problem: 'the DNS lookup of a failed with EAI_AGAIN',
  });
});

test('lookups: names that have timed out take turns, and others do not wait for them', async () => {
  const { resolve, answer, asked } = resolver();
  for (const name of ['a', 'b']) {
    await resolve(name);
    await answer('EAI_AGAIN');
  }
  for (const name of ['a', 'b', 'c']) await resolve(name);
  expect(asked()).toEqual(['a', 'c']);
  await answer('EAI_AGAIN');
  expect(asked()).toEqual(['c', 'b']);
});

test('lookups: the least recently used name is forgotten at the limit', async () => {
  const { resolve } = resolver();
  for (let i = 0; i <= NAMES_MAX; i++) await resolve(`n${i}`, at(1));
  expect((await resolve('n1', 'ENOTFOUND')).addresses).toEqual(at(1));
  expect((await resolve('n0', 'ENOTFOUND')).addresses).toEqual([]);
});
