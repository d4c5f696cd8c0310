// Restores of one partition into a cluster that is in use.

import { bytesCodec } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { backupCluster, importIntoCluster, pruneBackups, restorePartition } from '../src/index.ts';
import { exported, fill } from './records.ts';

test.each(['drop', 'trim'])(
  'partition restore: it names the backup from before a %s, and needs a new name',
  async (accident) => {
    using folder = temporaryFolder();
    await using cluster = await startCluster();
    const { client } = cluster;
    const orders = client.partition('orders');
    await client.createPartition('orders', { replicationFactor: 2, consistency: 'ALL' });
    await orders.appendAll(['trimmed', 'handled']);
    await orders.trim(1);
    await client.consumers.reset('orders', 'billing', { to: 'end' });
    await orders.put('key', 'unhandled');
    const records = await all(orders.scan());
    const { id } = await backupCluster(client, { to: folder.path });
    await (accident === 'drop' ? orders.drop() : orders.trim(3));
    await backupCluster(client, { to: folder.path });

    const restore = (into: string | undefined, backup?: string) =>
      restorePartition(client, { from: folder.path, partition: 'orders', into, id: backup });
    await expect(restore('latest')).rejects.toThrow(`--backup ${id}`);
    await expect(restore(undefined, id)).rejects.toThrow(
      accident === 'drop' ? /was dropped.*--into/ : /exists.*--into/,
    );
    for (const into of ['', 'a/b', '__mendlog.x'])
      await expect(restore(into, id)).rejects.toMatchObject({ code: 'BAD_REQUEST' });
    expect(await restore('copy', id)).toMatchObject({ records: 2, partitions: 1, warnings: [] });
    await expect(restore('copy', id)).rejects.toMatchObject({ code: 'PARTITION_EXISTS' });
    const copy = client.partition('copy');
    expect(await all(copy.scan())).toEqual(records);
    const details = await copy.details();
    expect(details).toMatchObject({ replicationFactor: 2, consistency: 'ALL', trimmedTo: 1 });
    expect([details?.waitFor, details?.retention]).toEqual([undefined, undefined]);
    const stop = new AbortController();
    await copy.consume('billing', (batch) => stop.abort(batch.map(({ value }) => value)), {
      signal: stop.signal,
    });
    expect(stop.signal.reason).toEqual(['unhandled']);
  },
);

test('partition restore: it loads no tokens or other consumers, and keeps those of the cluster', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  await using target = await startCluster({ nodes: 1 });
  for (const name of ['orders', 'orders2']) {
    await fill(cluster.client, name, 3);
    for (const consumer of ['audit', 'billing'])
      await cluster.client.consumers.reset(name, consumer, { to: 'end' });
  }
  await cluster.client.createToken('reader', { read: ['*'] });
  await backupCluster(cluster.client, { to: folder.path });
  await fill(target.client, 'used', 1);
  await target.client.consumers.reset('orders', 'audit', { to: 'start' });
  const options = { from: folder.path, partition: 'orders' };
  await expect(restorePartition(target.client, { ...options, into: 'used' })).rejects.toThrow('used exists');
  await expect(restorePartition(target.client, { ...options, partition: 'order' })).rejects.toMatchObject({
    code: 'NOT_FOUND',
  });
  await restorePartition(target.client, options);
  expect(await exported(target.client, 'orders')).toBe(await exported(cluster.client, 'orders'));
  expect((await all(target.client.partitions())).map(({ name }) => name)).toEqual(['orders', 'used']);
  expect(await target.client.tokens()).toEqual([]);
  expect(await target.client.consumers.list()).toMatchObject([
    { name: 'audit', position: 0 },
    { name: 'billing', position: 3 },
  ]);
});

test('partition restore: it resumes from the same backup, unless the partition or that backup has changed', async () => {
  using folder = temporaryFolder();
  const from = folder.path;
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await fill(client, 'logs', 3000);
  await fill(client, 'other', 1);
  const lines = await exported(client, 'logs');
  const { id } = await backupCluster(client, { to: from });
  const restore = (into: string, more = {}) =>
    restorePartition(client, { from, partition: 'logs', into, ...more });
  for (const into of ['copy', 'written', 'trimmed', 'pruned']) {
    const stop = new AbortController();
    await expect(restore(into, { signal: stop.signal, onProgress: () => stop.abort() })).rejects.toThrow(
      'aborted',
    );
  }
  await client.partition('logs').drop();
  expect((await backupCluster(client, { to: from })).warnings.join()).toContain(
    'restore of copy had not ended',
  );
  await expect(restore('half', { partition: 'copy' })).rejects.toThrow('has only part of copy');
  await expect(restore('copy', { partition: 'other' })).rejects.toThrow('cannot continue');
  expect(await restore('copy')).toMatchObject({ id, records: 3000 });
  expect(await exported(client, 'copy')).toBe(lines.replace('"logs"', '"copy"'));

  // As by a node that has not heard of the restore.
  const { waitFor } = (await client.partition('written').details()) ?? {};
  await client.partition('written').update({ waitFor: null });
  const written = await client.partition('written').append('new');
  await client.partition('written').update({ waitFor });
  await expect(restore('written')).rejects.toThrow('was written to');
  expect(await client.partition('written').read(written.id)).toMatchObject({ value: 'new' });
  await client.partition('trimmed').trim(5);
  await expect(restore('trimmed')).rejects.toThrow('cannot continue');
  await restore('again', { id });
  expect(await exported(client, 'again')).toBe(lines.replace('"logs"', '"again"'));
  await pruneBackups({ from, keep: 1 });
  const restoredRecords = () => all(client.partition('pruned', { codec: bytesCodec }).scan());
  const partial = await restoredRecords();
  await expect(restore('pruned')).rejects.toThrow(/partly restored.*: restore under another name/);
  await restorePartition(client, { from, partition: 'other', into: 'another' });
  expect(await client.partition('another').details()).toMatchObject({ records: 1 });
  expect(await restoredRecords()).toEqual(partial);
});

test.each(['logs', 'logs@serial'])(
  'partition restore: %s refuses every kind of write until it has ended',
  async (name) => {
    using folder = temporaryFolder();
    await using cluster = await startCluster();
    const { client } = cluster;
    await fill(client, name, 3000);
    const lines = await exported(client, name);
    await backupCluster(client, { to: folder.path });
    const restore = (into: string, more = {}) =>
      restorePartition(client, { from: folder.path, partition: name, into, ...more });
    const [copy, abandoned] = [client.partition(`new-${name}`), client.partition(`abandoned-${name}`)];
    for (const { name: into } of [copy, abandoned]) {
      const stop = new AbortController();
      await expect(restore(into, { signal: stop.signal, onProgress: () => stop.abort() })).rejects.toThrow(
        'aborted',
      );
    }

    const refused = [
      copy.append(1),
      copy.append(1, { consistency: 'ANY' }),
      copy.append(1, { idempotencyKey: 'once' }),
      copy.put('key', 1),
      copy.delete('key'),
      importIntoCluster(client, [lines], { into: copy.name }),
      ...(name === 'logs' ? [] : [copy.put('other', 1, { ifAbsent: true })]),
    ].map((write) =>
      expect(write).rejects.toMatchObject({
        code: 'OVERLOADED',
        message: expect.stringContaining('its restore'),
      }),
    );
    await Promise.all([...refused, client.partition('beside').append(1)]);
    for (const url of cluster.urls) {
      const body = JSON.stringify({ partitionId: copy.name, message: 'new' });
      expect((await fetch(`${url}/api/write`, { method: 'POST', body })).status).toBe(503);
    }

    const imported = client.partition(`imported-${name}`);
    const { warnings } = await importIntoCluster(client, [await exported(client, copy.name)], {
      into: imported.name,
    });
    expect(warnings).toEqual([expect.stringContaining('during a restore')]);
    await imported.append(1);

    await restore(copy.name);
    expect(await exported(client, copy.name)).toBe(lines.replace(`"${name}"`, `"${copy.name}"`));
    expect(await copy.append(2, { idempotencyKey: 'once' })).toMatchObject({ id: 3001 });
    await abandoned.drop();
    await abandoned.append(1);
    expect(await all(abandoned.scan())).toMatchObject([{ value: 1 }]);
  },
);
