// A request that is retried after a restore leaves one record, whether or not the backup had it.
import { bytesCodec, type Client } from '@mendlog/client';
import { IDEMPOTENCY_PARTITION } from '@mendlog/core/extensions';
import { all } from '@mendlog/test-support/collect';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { backupCluster, pruneBackups, restoreCluster, saveReceipt } from '../src/index.ts';
import { onFlush } from './records.ts';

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

test('restore: a key that only its unfinished batch names is restored too', async () => {
  using folder = temporaryFolder();
  await using source = await startCluster({ nodes: 1 });
  const keys = ['finished', 'unfinished'];
  for (const key of keys) await append(source.client, key);
  // What a crash leaves between the batch's records and its results.
  const registers = source.client.partition(IDEMPOTENCY_PARTITION, { codec: bytesCodec });
  const last = (await all(registers.scan())).at(-1)?.key ?? '';
  expect(last).toMatch(/\/s$/);
  await registers.delete(last);
  await backupCluster(source.client, { to: folder.path });

  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: folder.path });
  for (const key of keys) await append(target.client, key);
  expect((await all(target.client.partition('audit').scan())).map(({ value }) => value)).toEqual(keys);
});

test('restore: a retry does not revive an erased record that was written during the backup', async () => {
  using folder = temporaryFolder();
  await using source = await startCluster({ nodes: 1 });
  // Over REST, one key covers a whole batch, and a retry sends all of its values again.
  const send = async ([url]: readonly string[], key: string) => {
    const response = await fetch(`${url}/api/write/audit`, {
      method: 'POST',
      headers: { 'idempotency-key': key },
      body: `"${key} secret"\n"${key} kept"\n"${key} secret"\n`,
    });
    expect(response.status, await response.text()).toBe(201);
  };
  const keys: string[] = [];
  const write = async () => {
    const key = `key-${keys.length}`;
    keys.push(key);
    await send(source.urls, key);
  };
  await write();
  const flushes = await onFlush(write);
  onTestFinished(() => flushes.mockRestore());
  await backupCluster(source.client, { to: folder.path });
  flushes.mockRestore();
  await source.client.erase('audit', 'secret', {
    onReceipt: (receipt) => saveReceipt(receipt, { backups: folder.path }),
  });

  await using target = await startCluster({ nodes: 1 });
  await restoreCluster(target.client, { from: folder.path });
  // The backup has no trace of the keys that were used after it had read them.
  const known = new Set(
    (await all(target.client.partition(IDEMPOTENCY_PARTITION).scan())).map(({ key }) => key),
  );
  const retried = keys.slice(0, known.size);
  expect((await all(target.client.partition('audit').scan())).length).toBeLessThan(retried.length);
  for (const key of retried) await send(target.urls, key);
  const stored = await all(target.client.partition('audit').scan());
  expect(stored.map(({ value }) => value).sort()).toEqual(retried.map((key) => `${key} kept`).sort());
});
