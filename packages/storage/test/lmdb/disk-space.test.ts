import { beforeEach, expect, test, vi } from 'vitest';
import { DiskSpace } from '../../src/lmdb/disk-space.ts';

const KIB = 1024;
const GIB = 1024 ** 3;
const disk = vi.hoisted(() => ({ free: 0 }));
/** The size of LMDB's file, which uses up free disk space as it grows. */
const file = vi.hoisted(() => ({ end: 0, room: 0 }));
vi.mock('../../src/lmdb/preallocate.ts', () => ({
  allocate: (_path: string, at: number, bytes: number) => {
    const more = at + bytes - file.end - file.room;
    disk.free -= more;
    file.room += more;
  },
}));
vi.mock('../../src/disk/disk-errors.ts', async (load) => ({
  ...(await load<typeof import('../../src/disk/disk-errors.ts')>()),
  freeBytes: () => {
    return disk.free;
  },
}));

beforeEach(() => {
  disk.free = 0;
  file.end = 0;
  file.room = 0;
});
const newRoom = () => new DiskSpace('/folder', { end: () => file.end, room: () => file.room });
const FULL = expect.objectContaining({ code: 'DISK_FULL' });

test.each([
  { free: 100 * GIB, end: 0, room: 0 },
  { free: GIB, end: 0, room: 1280 * KIB },
  { free: GIB, end: 80_000 * KIB, room: 20_256 * KIB },
  { free: GIB, end: 100 * GIB, room: (128 * KIB + 256) * KIB },
  { free: 100 * KIB, end: 0, room: 0 },
  { free: 30_000 * KIB, end: 80_000 * KIB, room: 0 },
])(
  'disk space: when space is low, the file gets a reserve that grows with its size (free=$free, end=$end)',
  ({ free, end, room }) => {
    [disk.free, file.end] = [free, end];
    newRoom().check();
    expect(file.room).toBe(room);
  },
);

test('disk space: on a full disk, commits and probes use the space already allocated to the file', async () => {
  const room = newRoom();
  file.room = 64 * KIB;
  room.check();
  await room.tryOut();
  file.room--;
  expect(() => room.check()).toThrow(FULL);
  await expect(room.tryOut()).rejects.toThrow(/ENOENT/);
});
