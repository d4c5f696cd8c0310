// Erasure receipts in backup locations: restores and imports reapply them, so that erased records do not return.

import { appendFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@mendlog/client';
import { CONSUMERS_PARTITION, RECEIPT_PREFIX } from '@mendlog/core/extensions';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { all, allValues } from '@mendlog/test-support/collect';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { appendJson } from '@mendlog/test-support/unkeyed';
import { expect, test, vi } from 'vitest';
import { PartitionSource } from '../src/cluster/partition-source.ts';
import {
  backupCluster,
  exportFromCluster,
  importIntoCluster,
  reapplyReceipts,
  restoreCluster,
  restorePartition,
  saveReceipt,
  verifyClusterBackup,
} from '../src/index.ts';

const valuesOf = (client: Client, name = 'app') => allValues(client.partition(name).scan());

test.each(['the erase', 'the next backup'])(
  'receipts: no restore or import revives a record if %s has saved them',
  async (saver) => {
    using folder = temporaryFolder();
    await using source = await BareCluster.start(1);
    await using target = await BareCluster.start(1);
    const [client, restored, backups] = [source.client('n1'), target.client('n1'), folder.path];
    for (const hasKeys of [true, false])
      await appendJson(client, 'app', { values: ['kept', 'secret'], hasKeys });
    const { id } = await backupCluster(client, { to: backups });
    await source.backUp('n1', 'snapshot');
    const exported = await all(exportFromCluster(client, 'app'));
    await client.erase(
      'app',
      'secret',
      saver === 'the erase' ? { onReceipt: (receipt) => saveReceipt(receipt, { backups }) } : {},
    );
    if (saver === 'the next backup') await backupCluster(client, { to: backups });
    expect((await all(exportFromCluster(client, 'app'))).at(-1)).toContain('"records":2');

    expect((await restoreCluster(restored, { from: backups, id })).warnings).toEqual([
      expect.stringMatching(/erased.*: 2$/),
    ]);
    await restorePartition(restored, { from: backups, partition: 'app', into: 'copy' });
    for (const one of [client, restored]) await importIntoCluster(one, exported);
    for (const values of [valuesOf(client), valuesOf(restored), valuesOf(restored, 'copy')])
      expect(await values).toEqual(['kept', 'kept']);
    expect((await restored.partition('app').append('next')).id).toBe(5);

    await source.stop('n1');
    source.wipe('n1');
    await source.restore('snapshot', 'n1');
    await source.start('n1');
    expect(await reapplyReceipts(source.client('n1'), { backups })).toEqual({ erased: 2, isComplete: true });

    const receipt = readdirSync(join(backups, 'erased'), { recursive: true, encoding: 'utf8' }).find(
      (name) => name.length > 64,
    );
    appendFileSync(join(backups, 'erased', receipt ?? ''), ' ');
    await expect(
      restorePartition(restored, { from: backups, partition: 'app', into: 'third' }),
    ).rejects.toMatchObject({ code: 'BACKUP_INVALID' });
    await expect(verifyClusterBackup({ from: backups })).rejects.toThrow(/the receipt .* is corrupt/);
    rmSync(join(backups, 'erased', receipt ?? ''));
    await restorePartition(restored, { from: backups, id, partition: 'app', into: 'third' });
    await restored.erase('third', 'secret');
    expect(await valuesOf(restored, 'third')).toEqual(['kept', 'kept']);
  },
  60_000,
);

test('receipts: a corrupt one does not keep the others from being reapplied', async () => {
  using folder = temporaryFolder();
  await using cluster = await BareCluster.start(1);
  const [client, backups] = [cluster.client('n1'), folder.path];
  await client.partition('app').append('kept');
  const { version } = await client.partition('app').append('secret');
  const { erased } = await client.partition('app').erase([version], { dryRun: true });
  await saveReceipt({ partition: 'app', records: erased }, { backups });
  const [ofApp = ''] = readdirSync(join(backups, 'erased'));
  writeFileSync(join(backups, 'erased', ofApp, '0'.repeat(64)), 'corrupt');
  await expect(reapplyReceipts(client, { backups })).rejects.toMatchObject({ code: 'BACKUP_INVALID' });
  expect(await valuesOf(client)).toEqual(['kept']);
});

test.each(['before', 'after'])(
  'receipts: after a restore, an idempotency key repeats its first result (backup %s the erase)',
  async (when) => {
    using folder = temporaryFolder();
    await using source = await BareCluster.start(1);
    await using target = await BareCluster.start(1);
    const [client, restored, backups] = [source.client('n1'), target.client('n1'), folder.path];
    const send = (to: Client) => to.partition('app').append('secret', { idempotencyKey: 'order-1' });
    const { version } = await send(client);
    await client.partition('app').append('kept');
    if (when === 'before') await backupCluster(client, { to: backups });
    await client
      .partition('app')
      .erase([version], { onReceipt: (receipt) => saveReceipt(receipt, { backups }) });
    if (when === 'after') await backupCluster(client, { to: backups });
    await restoreCluster(restored, { from: backups });
    expect((await send(restored)).version).toBe(version);
    expect(await valuesOf(restored)).toEqual(['kept']);
  },
);

test('receipts: a backup saves those that an earlier release has passed over, and then reads nothing again', async () => {
  using folder = temporaryFolder();
  await using source = await BareCluster.start(1);
  await using target = await BareCluster.start(1);
  const [client, restored, to] = [source.client('n1'), target.client('n1'), folder.path];
  const kept = Array.from({ length: 600 }, (_, i) => i);
  await client.partition('app').appendAll(['secret', ...kept]);
  const { id } = await backupCluster(client, { to });
  await client.erase('app', 'secret');
  const { pages } = PartitionSource.prototype;
  // Earlier releases do not ask for erasers.
  using reads = vi.spyOn(PartitionSource.prototype, 'pages').mockImplementation(function (
    this: PartitionSource,
    counters,
  ) {
    return pages.call(this, counters);
  });
  await backupCluster(client, { to });
  reads.mockReset();
  await backupCluster(client, { to });
  reads.mockClear();
  await backupCluster(client, { to });
  expect(reads.mock.calls.filter(([, how]) => how?.withErasers)).toEqual([]);
  await restoreCluster(restored, { from: to, id });
  expect(await valuesOf(restored)).toEqual(kept);
});

test.each(['nothing', 'a trim', 'a drop', 'the loss of the receipts'])(
  'restore: it revives no record that was erased without saving a receipt, after %s',
  async (event) => {
    using folder = temporaryFolder();
    await using source = await BareCluster.start(3);
    await using target = await BareCluster.start(1);
    const [client, from] = [source.client('n1'), folder.path];
    const app = client.partition('app');
    for (const hasKeys of [true, false])
      await appendJson(client, 'app', { values: ['kept', 'secret'], hasKeys });
    const { id } = await backupCluster(client, { to: from });
    await client.erase('app', 'secret');
    if (event === 'a trim') await app.trim((await app.append('last')).id);
    if (event === 'a drop') await app.drop();
    if (event === 'the loss of the receipts') {
      const internal = client.partition(CONSUMERS_PARTITION);
      for (const { key } of await all(internal.entries({ prefix: RECEIPT_PREFIX })))
        await internal.delete(key);
    }
    await restorePartition(client, { from, partition: 'app', into: 'copy' });
    expect(await valuesOf(client, 'copy')).toEqual(['kept', 'kept']);

    await backupCluster(client, { to: from });
    await restoreCluster(target.client('n1'), { from, id });
    expect(await valuesOf(target.client('n1'))).toEqual(['kept', 'kept']);
  },
  60_000,
);
