import { expect, test } from 'vitest';
import { acquireBuffer, releaseBuffer } from '../src/writes/write-run.ts';

const MIB = 1024 * 1024;

test('buffer pool: sizes are rounded up to a power of two, up to 1 MiB', () => {
  const sizes = [0, 256, 257, MIB, MIB + 1].map((bytes) => acquireBuffer(bytes).length);
  expect(sizes).toEqual([256, 256, 512, MIB, MIB + 1]);
});

test.each([
  [MIB / 4, 4],
  [MIB, 1],
  [MIB + 1, 0],
])(
  'buffer pool: keeps up to 1 MiB per size class, and hands out each buffer only once (bytes=%d)',
  (bytes, kept) => {
    const acquireSix = () => Array.from({ length: 6 }, () => acquireBuffer(bytes));
    const released = acquireSix();
    for (const buffer of released) releaseBuffer(buffer);
    const again = acquireSix();
    expect(new Set(again).size).toBe(6);
    expect(again.filter((buffer) => released.includes(buffer)).length).toBe(kept);
  },
);
