// Root inspects the data directory of a service that runs as another user. Needs root.
import { chmodSync, chownSync, lstatSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { loadKernel } from '@mendlog/merkle';
import { LmdbStore } from '@mendlog/storage';
import { frame, groupOf } from '@mendlog/test-support/records';
import { type TemporaryFolder, temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { restoreBackup } from '@mendlog/transfer/offline';
import { expect, test } from 'vitest';
import { DirectoryStore } from '../../packages/transfer/src/stores/directory-store.ts';

const SERVICE = 65_534;

const open = (dataDir: string) =>
  LmdbStore.open({ dataDir, nodeId: 'n1', kernel: loadKernel(), secret: Buffer.from('for tests only') });

function asService<Result>(run: () => Result): Result {
  process.setegid?.(SERVICE);
  process.seteuid?.(SERVICE);
  try {
    return run();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}

/** A folder that the service has stored one record in. */
async function folderOfService(): Promise<TemporaryFolder> {
  const folder = temporaryFolder();
  chownSync(folder.path, SERVICE, SERVICE);
  const store = asService(() => open(folder.path));
  await store.apply([groupOf('orders', [frame(1)])], []);
  await store.close();
  return folder;
}

test.each(['log/lock.mdb', 'log/journal-1'])(
  'data directory: files that root creates are owned by the service user (created=%s)',
  async (name) => {
    using folder = await folderOfService();
    rmSync(join(folder.path, name), { recursive: true });
    await open(folder.path).close();
    const names = readdirSync(folder.path, { recursive: true, encoding: 'utf8' });
    expect(names).toContain(name);
    expect(new Set(names.map((made) => lstatSync(join(folder.path, made)).uid))).toEqual(new Set([SERVICE]));
    const store = asService(() => open(folder.path));
    expect(store.head('orders')).toBe(1);
    await store.close();
  },
);

test('data directory: a file owned by root is recreated if possible, and reported otherwise', async () => {
  using folder = await folderOfService();
  chownSync(join(folder.path, 'log/lock.mdb'), 0, 0);
  await asService(() => open(folder.path)).close();
  const path = join(folder.path, 'log/data.mdb');
  chownSync(path, 0, 0);
  chmodSync(path, 0o644);
  expect(() => asService(() => open(folder.path))).toThrow(
    expect.objectContaining({
      code: 'BAD_CONFIG',
      message: expect.stringContaining(`${path} belongs to root, and this process runs as user ${SERVICE}`),
    }),
  );
});

test("data directory: lost+found stays root's, and a service that cannot read it backs up and restores", async () => {
  using folder = await folderOfService();
  using backup = temporaryFolder();
  using restored = temporaryFolder();
  for (const { path } of [folder, backup, restored]) {
    chownSync(path, SERVICE, SERVICE);
    mkdirSync(join(path, 'lost+found'), { mode: 0o700 });
  }
  await open(folder.path).close();
  expect(lstatSync(join(folder.path, 'lost+found')).uid).toBe(0);
  process.seteuid?.(SERVICE);
  try {
    const store = open(folder.path);
    await store.backup(backup.path).finally(() => store.close());
    await restoreBackup({ from: backup.path, to: restored.path });
    expect([...(await new DirectoryStore(restored.path).list('')).keys()]).toContain('log/data.mdb');
  } finally {
    process.seteuid?.(0);
  }
});
