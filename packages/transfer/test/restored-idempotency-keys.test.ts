// A request that is retried after a restore leaves one record, whether or not the backup had it.
import type { Client } from '@mendlog/client';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { backupCluster, pruneBackups, restoreCluster } from '../src/index.js';
import { all, onFlush } from './records.js';

const append = (client: Client, key: string) =>
  client.partition('audit').append(key, { idempotencyKey: key });

test('restore: idempotency keys match the restored records, also those written during the backup', async () => {
  using folder = temporaryFolder();
  await using source = await startCluster({ nodes: 1 });
  await append(source.client, 'dropped');
  await source.client.partition('audit').drop();
  const first = await append(source.client, 'before');
  const keys = ['before', 'dropped'];
  const flushes = await onFlush(() => {
    const key = `during-${keys.length}`;
    keys.push(key);
    return append(source.client, key);
  });
  onTestFinished(() => flushes.mockRestore());
  await backupCluster(source.client, { to: folder.path });
  flushes.mockRestore();
  await pruneBackups({ from: folder.path, keep: 1 });

  await using target = await startCluster();
  const { records } = await restoreCluster(target.client, { from: folder.path });
  expect(records).toBeLessThan(keys.length - 1);
  expect(await append(target.client, 'before')).toEqual(first);
  for (const key of [...keys, ...keys]) await append(target.client, key);
  const stored = await all(target.client.partition('audit').scan());
  expect(stored.map(({ value }) => value).sort()).toEqual(keys.sort());
});
