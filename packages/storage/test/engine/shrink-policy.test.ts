import { expect, test } from 'vitest';
import { missingBytes, ShrinkPolicy } from '../../src/engine/maintenance/shrink-policy.ts';
import { settingsForDisk } from '../../src/engine/ports/checkpoint-and-block-sizes.ts';

const SPACE = { pageBytes: 4096, usedBytes: 100e6, unusedBytes: 100e6, diskFreeBytes: 1e9 };
const newPolicy = () => new ShrinkPolicy(settingsForDisk(1e12), 0);

test('shrink policy: needs enough free pages, and room for the copy', () => {
  const policy = newPolicy();
  expect(policy.isDue(SPACE, 40_000)).toBe(true);
  expect(policy.isDue({ ...SPACE, unusedBytes: 14e6 }, 40_000)).toBe(false);
  expect(
    [102e6, 100e6].map((diskFreeBytes) => missingBytes({ ...SPACE, diskFreeBytes }, settingsForDisk(1e12))),
  ).toEqual([0, 2 ** 20]);
});

test('shrink policy: keeps the pages that recent commits needed', () => {
  const policy = newPolicy();
  policy.noteCommit(30_000, 40_000);
  policy.noteCommit(100, 70_000);
  expect(policy.isDue(SPACE, 71_000)).toBe(false);
  expect(policy.isDue({ ...SPACE, unusedBytes: 300e6 }, 71_000)).toBe(true);
  expect(policy.isDue(SPACE, 80_000)).toBe(true);
});

test('shrink policy: copying takes at most a tenth of the time', () => {
  const policy = newPolicy();
  policy.noteAttempt(100_000, 110_000);
  expect([199_000, 200_000].map((nowMs) => policy.isDue(SPACE, nowMs))).toEqual([false, true]);
});

test('shrink policy: closing waits only for a small database', () => {
  expect([10e6, 100e6].map((usedBytes) => newPolicy().isDueOnClose({ ...SPACE, usedBytes }))).toEqual([
    true,
    false,
  ]);
});
