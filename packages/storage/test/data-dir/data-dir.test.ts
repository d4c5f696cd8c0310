// A data directory belongs to one node ID, format and cluster secret. Opening it with another is refused and changes
// nothing.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadKernel } from '@mendlog/merkle';
import { filesOf } from '@mendlog/test-support/files-of';
import { frame, groupOf } from '@mendlog/test-support/records';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { openStore } from '@mendlog/test-support/test-store';
import { expect, test } from 'vitest';
import { checkedJson } from '../../src/data-dir/checked-json.ts';
import { OLDEST_FORMAT, STORE_FORMAT } from '../../src/data-dir/meta-file.ts';
import { LmdbStore } from '../../src/store/lmdb-store.ts';

test('data directory: a wrong node ID, an unsupported format or missing metadata is refused without changes, and the lock is released', async () => {
  using folder = temporaryFolder();
  await openStore(folder.path).close();
  const path = join(folder.path, 'meta.json');
  const meta = JSON.parse(readFileSync(path, 'utf8'));
  const refusalOf = (text: string | undefined, nodeId = 'n1') => {
    if (text === undefined) rmSync(path);
    else writeFileSync(path, text);
    const before = filesOf(folder.path);
    expect(() => openStore(folder.path, { nodeId })).toThrow(
      expect.objectContaining({ code: expectedCode(nodeId) }),
    );
    expect(filesOf(folder.path)).toEqual(before);
    expect(existsSync(join(folder.path, 'LOCK'))).toBe(false);
  };
  const expectedCode = (nodeId: string) => (nodeId === 'n1' ? 'FORMAT_UNKNOWN' : 'BAD_CONFIG');
  refusalOf(JSON.stringify(meta), 'n2');
  refusalOf(checkedJson('meta.json', { ...meta, checksum: undefined, format: STORE_FORMAT + 1 }));
  refusalOf(JSON.stringify({ ...meta, checksum: undefined, format: OLDEST_FORMAT - 1 }));
  refusalOf(JSON.stringify({ ...meta, checksum: undefined }));
  refusalOf(JSON.stringify({ format: meta.format }));
  refusalOf('');
  refusalOf('[]');
  refusalOf(JSON.stringify({ ...meta, format: meta.format - 1 }));
  refusalOf(undefined);
  writeFileSync(path, JSON.stringify(meta));
  const store = openStore(folder.path);
  expect(store.storeId).toBe(meta.storeId);
  await store.close();
});

test('data directory: a different cluster secret is refused, and the directory is unchanged', async () => {
  using folder = temporaryFolder();
  const kernel = loadKernel();
  const open = (secret: string) =>
    LmdbStore.open({ dataDir: folder.path, nodeId: 'n1', kernel, secret: Buffer.from(secret) });
  const store = open('the secret of this cluster');
  await store.apply([groupOf('orders', [frame(1)])], []);
  await store.close();
  expect(() => open('quite another secret')).toThrow(
    expect.objectContaining({
      code: 'BAD_CONFIG',
      message: expect.stringMatching(/under another cluster secret/),
    }),
  );
  const again = open('the secret of this cluster');
  expect(again.read('orders', { counter: 1 })).toHaveLength(1);
  await again.close();
});

test('data directory: unrelated files are preserved, even next to the block files', async () => {
  using folder = temporaryFolder();
  const log = join(folder.path, 'log');
  const page = join(log, 'home.html');
  mkdirSync(log);
  writeFileSync(page, 'welcome');
  for (let start = 1; start <= 2; start++) await openStore(folder.path).close();
  expect(readFileSync(page, 'utf8')).toBe('welcome');
});
