// Long work in pieces: others have their turn between two, and it ends with whoever waits for it.
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { runCooperatively } from '../src/common/run-cooperatively.js';

function* counting(to: number, seen: number[]): Generator<void, string> {
  for (let i = 1; i <= to; i++) {
    seen.push(i);
    if (i < to) yield;
  }
  return 'done';
}

test('in pieces: others have their turn between two pieces', async () => {
  const seen: number[] = [];
  const work = runCooperatively(systemRuntime, counting(3, seen));
  setImmediate(() => seen.push(0));
  expect(await work).toBe('done');
  expect(seen.indexOf(0)).toBeGreaterThan(0);
  expect(seen.indexOf(0)).toBeLessThan(seen.indexOf(3));
});

test('in pieces: it ends where its caller has gone, and what is done by then is given', async () => {
  const seen: number[] = [];
  const caller = { isCancelled: false };
  const work = runCooperatively(systemRuntime, counting(3, seen), caller);
  caller.isCancelled = true;
  await expect(work).rejects.toMatchObject({ code: 'REQUEST_TIMEOUT' });
  expect(seen).toEqual([1]);
  expect(await runCooperatively(systemRuntime, counting(1, seen), caller)).toBe('done');
});
