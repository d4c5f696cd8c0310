// Writes while the disk hangs, and trims while it is too full for a checkpoint.

import { codeOf } from '@mendlog/core';
import { counters, frame, groupOf } from '@mendlog/test-support/records';
import { TestStore } from '@mendlog/test-support/test-store';
import { afterEach, expect, test, vi } from 'vitest';
import { SystemFiles } from '../../src/store/system-files.ts';
import { fillDiskWhere } from '../support/full-disk.ts';

afterEach(() => void vi.restoreAllMocks());

test('hung disk: writes beyond the queue are refused, and the others finish when the disk returns', async () => {
  await using opened = new TestStore({ settings: { queueBytesMax: 100_000 } });
  const { store } = opened;
  const write = (n: number) =>
    store.apply([groupOf('p', [frame(n, 'x'.repeat(10_000))])], []).then(() => 'ok', codeOf);
  await write(1);
  let resume: (() => void) | undefined;
  vi.spyOn(SystemFiles.prototype, 'write').mockImplementationOnce(async function (
    this: SystemFiles,
    ...given
  ) {
    await new Promise<void>((resolve) => {
      resume = resolve;
    });
    await this.write(...given);
  });
  const first = write(2);
  await expect.poll(() => resume).toBeDefined();
  const waiting = counters(3, 12).map(write);
  expect(await write(13)).toBe('OVERLOADED');
  expect(store.read('p', { counter: 1 })).toHaveLength(1);
  resume?.();
  expect(new Set(await Promise.all([first, ...waiting]))).toEqual(new Set(['ok']));
});

test('full disk: trims outgrow a full journal, up to a limit, and survive a crash', async () => {
  const checkpointPages = 16;
  await using opened = new TestStore({ settings: { checkpointBytes: checkpointPages * 4096 } });
  let [isFull, trimmedTo] = [true, 0];
  fillDiskWhere((part) => isFull && part === 'database');
  const trimMany = async () => {
    for (; trimmedTo < 10 * checkpointPages; trimmedTo++) await opened.store.trim('p', trimmedTo + 1);
  };
  await expect(trimMany()).rejects.toMatchObject({ code: 'DISK_FULL' });
  expect(trimmedTo).toBeGreaterThan(4 * checkpointPages);
  isFull = false;
  await opened.crash();
  expect(opened.store.trimmedTo('p')).toBe(trimmedTo);
});
