// Long work runs in slices, yields between them, and stops when its caller cancels.
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { expect, test } from 'vitest';
import { runCooperatively } from '../../src/common/run-cooperatively.ts';

function* counting(to: number, seen: number[]): Generator<void, string> {
  for (let i = 1; i <= to; i++) {
    seen.push(i);
    if (i < to) yield;
  }
  return 'done';
}

test('runCooperatively: other tasks run between two slices', async () => {
  const seen: number[] = [];
  const work = runCooperatively(systemRuntime, counting(3, seen));
  setImmediate(() => seen.push(0));
  expect(await work).toBe('done');
  expect(seen.indexOf(0)).toBeGreaterThan(0);
  expect(seen.indexOf(0)).toBeLessThan(seen.indexOf(3));
});

test('runCooperatively: stops when the caller cancels, and returns the partial result', async () => {
  const seen: number[] = [];
  const caller = { isCancelled: false };
  const work = runCooperatively(systemRuntime, counting(3, seen), caller);
  caller.isCancelled = true;
  await expect(work).rejects.toMatchObject({ code: 'REQUEST_TIMEOUT' });
  expect(seen).toEqual([1]);
  expect(await runCooperatively(systemRuntime, counting(1, seen), caller)).toBe('done');
});
