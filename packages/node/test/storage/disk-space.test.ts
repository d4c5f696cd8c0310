import { systemRuntime } from '@mendlog/transport/system-runtime';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { fakeTimersOf } from '../../../transport/test/fake-timers.js';
import { DiskSpace } from '../../src/storage/lmdb/disk-space.js';

const { useFakeTimers, useRealTimers } = fakeTimersOf(systemRuntime);

const KIB = 1024;
const GIB = 1024 ** 3;
const disk = vi.hoisted(() => ({ free: 0, looks: 0 }));
/** The size of LMDB's file, which uses up free disk space as it grows. */
const file = vi.hoisted(() => ({ end: 0, room: 0 }));
vi.mock('../../src/storage/lmdb/preallocate.js', () => ({
  allocate: (_path: string, at: number, bytes: number) => {
    const more = at + bytes - file.end - file.room;
    disk.free -= more;
    file.room += more;
  },
}));
vi.mock('../../src/storage/system/store-error.js', async (load) => ({
  ...(await load<typeof import('../../src/storage/system/store-error.js')>()),
  freeBytes: () => {
    disk.looks++;
    return disk.free;
  },
}));

beforeEach(() => {
  useFakeTimers({ toFake: ['performance'] });
  disk.looks = 0;
  disk.free = 0;
  file.end = 0;
  file.room = 0;
});
afterEach(() => {
  useRealTimers();
});

const newRoom = () => new DiskSpace('/folder', { end: () => file.end, room: () => file.room });
const FULL = expect.objectContaining({ code: 'DISK_FULL' });

/** How often it looks at the disk for these writes, so many milliseconds apart. */
function looksFor(writes: readonly number[], apartMs: number): number {
  const room = newRoom();
  for (const bytes of writes) {
    room.check(bytes, 'records');
    vi.advanceTimersByTime(apartMs);
  }
  return disk.looks;
}

test('disk room: with plenty of it the disk is looked at every 50 ms', () => {
  disk.free = 100 * GIB;
  expect(looksFor(new Array(100).fill(100_000), 5)).toBe(10);
});

test.each([1.9 * GIB, 10 * 1024 * KIB])(
  'disk room: with less it is looked at for each write (%d bytes)',
  (free) => {
    disk.free = free;
    expect(looksFor(new Array(10).fill(1000), 1)).toBe(10);
  },
);

test('disk room: it is looked at for a large write, however much there was', () => {
  disk.free = 100 * GIB;
  expect(looksFor([1000, GIB / 4, GIB / 4], 1)).toBe(3);
});

test('disk room: a write that does not fit is refused, and so is one after plenty was there', () => {
  const room = newRoom();
  disk.free = 1000 * KIB;
  expect(() => room.check(200 * KIB, 'records')).toThrow(FULL);
  room.check(100 * KIB, 'records');
  disk.free = 100 * GIB;
  room.check(200 * KIB, 'records');
  disk.free = 0;
  file.room = 1000 * KIB;
  vi.advanceTimersByTime(50);
  expect(() => room.check(200 * KIB, 'records')).toThrow(FULL);
});

test('disk room: what others leave of the disk is given to the file, and is its own from then on', () => {
  const room = newRoom();
  disk.free = 10_000 * KIB;
  room.check(0, 'records');
  disk.free = 0;
  // 1280 KiB, of which 768 KiB stay.
  room.check(256 * KIB, 'records');
  expect(() => room.check(257 * KIB, 'records')).toThrow(FULL);
});

test('disk room: with plenty of it the file is given nothing', () => {
  disk.free = 100 * GIB;
  newRoom().check(1000, 'records');
  expect(file.room).toBe(0);
});

test('disk room: records leave a reserve, which grows with the file, and upkeep uses it', () => {
  const room = newRoom();
  for (const [end, reserve] of [
    [0, 512 * KIB],
    [80_000 * KIB, 10_000 * KIB],
    [100 * GIB, 64 * KIB * KIB],
  ] as const) {
    file.end = end;
    file.room = 256 * KIB + reserve;
    room.check(0, 'records');
    file.room--;
    expect(() => room.check(0, 'records')).toThrow(FULL);
    file.room = 64 * KIB;
    room.check(0, 'upkeep');
    file.room--;
    expect(() => room.check(0, 'upkeep')).toThrow(FULL);
  }
});

test('disk room: after a large write that does not fit, and after a trial, small ones are looked at', async () => {
  const room = newRoom();
  const fill = () => {
    disk.free = 0;
    file.room = 0;
  };
  disk.free = 100 * GIB;
  room.check(1000, 'records');
  fill();
  room.check(1000, 'records');
  expect(() => room.check(GIB, 'records')).toThrow(FULL);
  expect(() => room.check(1000, 'records')).toThrow(FULL);
  disk.free = 100 * GIB;
  room.check(1000, 'records');
  fill();
  await expect(room.tryOut()).rejects.toThrow(/ENOENT/);
  expect(() => room.check(1000, 'records')).toThrow(FULL);
  // Into the room of the file LMDB can write, however full the disk is.
  file.room = 64 * KIB;
  await room.tryOut();
});
