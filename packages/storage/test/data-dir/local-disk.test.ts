// A node's store on other file systems, with only the type that statfs reports replaced.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { loadKernel } from '@mendlog/merkle';
import { frame, groupOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { afterEach, expect, test, vi } from 'vitest';
import { openMigrated, openStore } from '../../src/open-store.ts';

const options = { nodeId: 'n1', kernel: loadKernel(), secret: Buffer.from('a secret for this test') };

function mount(at: string, type: number): void {
  const { statfsSync } = fs;
  vi.spyOn(fs, 'statfsSync').mockImplementation((path) =>
    Object.assign(statfsSync(path), String(path).startsWith(at) && { type }),
  );
  syncBuiltinESMExports();
}

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

test.each([
  ['NFS', 0x6969],
  ['SMB', 0xfe534d42],
  ['CephFS', 0x00c36400],
])('a node creates no store on %s', async (name, type) => {
  using folder = temporaryFolder();
  const dataDir = join(folder.path, 'data');
  mount(folder.path, type);
  await expect(openStore({ ...options, dataDir })).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    message: expect.stringContaining(`${dataDir} is on ${name}`),
  });
  expect(fs.readdirSync(dataDir)).toEqual([]);
});

test('a store on NFS opens for offline commands, and for a node once it is moved', async () => {
  using folder = temporaryFolder();
  const [shared, local] = [join(folder.path, 'shared'), join(folder.path, 'local')];
  mount(shared, 0x6969);
  const offline = await openMigrated({ ...options, dataDir: shared });
  await offline.apply([groupOf('orders', [frame(1)])], []);
  await offline.close();
  await expect(openStore({ ...options, dataDir: shared })).rejects.toThrow('move it to a local disk');
  fs.cpSync(shared, local, { recursive: true });
  const moved = await openStore({ ...options, dataDir: local });
  expect(moved.head('orders')).toBe(1);
  await moved.close();
});

test('a node accepts 9p, which gVisor reports for local disks', async () => {
  using folder = temporaryFolder();
  mount(folder.path, 0x01021997);
  const store = await openStore({ ...options, dataDir: folder.path });
  expect(store.partitions()).toEqual([]);
  await store.close();
});
