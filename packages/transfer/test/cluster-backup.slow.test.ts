// Backups, restores, exports and imports of running clusters, in a directory. tests/system has the same on S3.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { createClient } from '@mendlog/client';
import { all } from '@mendlog/test-support/collect';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test, vi } from 'vitest';
import {
  backupCluster,
  exportFromCluster,
  importIntoCluster,
  mirror,
  restoreCluster,
  verifyClusterBackup,
} from '../src/index.ts';
import { optionalPackage } from '../src/optional-package.ts';
import { exported, fill } from './records.ts';

test.each(['node1', 'node2', 'node3'])(
  'backup: includes the records that %s missed while isolated',
  async (id) => {
    using folder = temporaryFolder();
    await using cluster = await startCluster();
    const { client } = cluster;
    const revoked = await client.createToken('revoked', { read: ['*'] });
    await cluster.isolate(id);
    await using writer = createClient({
      nodes: cluster.nodes.filter((node) => node.id !== id).map(({ url }) => url),
    });
    await writer.partition('orders').append('tea');
    await eventually(
      'a token is created',
      () => writer.createToken('reader', { read: ['orders'] }).catch(() => undefined),
      Boolean,
    );
    await eventually(
      'a token is revoked',
      () => writer.revokeToken(revoked.id).catch(() => undefined),
      Boolean,
    );

    await backupCluster(client, { to: folder.path });
    await using target = await startCluster({ nodes: 1 });
    expect(await restoreCluster(target.client, { from: folder.path, tokens: true })).toMatchObject({
      records: 1,
    });
    expect((await target.client.tokens()).map(({ name }) => name)).toEqual(['reader']);
  },
);

test('backup: with a node down, it restores records, options, tokens and consumers into a smaller cluster', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster();
  const { client } = cluster;
  const settings = {
    consistency: 'TWO',
    retention: { maxRecords: 1e6 },
    waitFor: 'billing',
    logFormat: { levelScale: 'python' },
  } as const;
  await client.createPartition('orders', { replicationFactor: 3, ...settings });
  await client.createPartition('empty');
  await fill(client, 'orders', 1000);
  await client.partition('orders').trim(300);
  await client.partition('keys').putMany([
    ['a', 1],
    ['b', 2],
  ]);
  await client.partition('keys').delete('a');
  await client.consumers.reset('keys', 'billing', { to: 'end' });
  const { token } = await client.createToken('reader', { read: ['keys'] });
  await client.revokeToken((await client.createToken('revoked', { read: ['*'] })).id);
  await cluster.kill('node2');
  await client.partition('keys').put('c', 3);

  const backup = await backupCluster(client, { to: folder.path });
  expect(backup).toMatchObject({
    partitions: 3,
    records: 703,
    warnings: [expect.stringContaining('unavailable')],
  });
  expect(await verifyClusterBackup({ from: folder.path })).toMatchObject({ id: backup.id, records: 703 });
  await expect(restoreCluster(client, { from: folder.path })).rejects.toMatchObject({
    code: 'PARTITION_EXISTS',
  });

  await using target = await startCluster({ nodes: 1 });
  const stopping = new AbortController();
  const interrupted = {
    from: folder.path,
    tokens: true,
    signal: stopping.signal,
    onProgress: () => stopping.abort(),
  };
  await expect(restoreCluster(target.client, interrupted)).rejects.toThrow('aborted');
  await backupCluster(client, { to: folder.path });
  await expect(restoreCluster(target.client, { from: folder.path })).rejects.toThrow(
    `finish the restore of the backup ${backup.id}, with --backup ${backup.id}`,
  );
  const { warnings } = await restoreCluster(target.client, {
    from: folder.path,
    id: backup.id,
    tokens: true,
  });
  expect(warnings.join()).toContain('orders has 1 replicas instead of 3');
  await expect(restoreCluster(target.client, { from: folder.path })).rejects.toMatchObject({
    code: 'PARTITION_EXISTS',
  });
  // An export has its partition's options, of which one node cannot keep these two.
  const onOneNode = (text: string) =>
    text
      .replace('"replicationFactor":3,"consistency":"TWO"', '"consistency":"ALL"')
      .replace('"python"}}}', '"python"},"replicationFactor":1}}');
  for (const name of ['orders', 'keys', 'empty'])
    expect(await exported(target.client, name)).toBe(onOneNode(await exported(client, name)));
  expect(await target.client.partition('orders').details()).toMatchObject({
    ...settings,
    consistency: 'ALL',
    trimmedTo: 300,
  });
  expect((await target.client.tokens()).map(({ name }) => name)).toEqual(['reader']);

  await using reader = createClient({ nodes: target.urls, token });
  const consumed = new AbortController();
  const keys: unknown[] = [];
  const handle = (records: { key?: string }[]) => {
    keys.push(...records.map(({ key }) => key));
    if (keys.includes('c')) consumed.abort();
  };
  await reader.partition('keys').consume('billing', handle, { signal: consumed.signal });
  expect(keys).toEqual(['c']);
  await expect(backupCluster(reader, { to: folder.path })).rejects.toMatchObject({ code: 'FORBIDDEN' });
  await expect(
    importIntoCluster(reader, [await exported(reader, 'keys')], { into: 'keys', overwrite: true }),
  ).rejects.toMatchObject({ code: 'FORBIDDEN' });
  await expect(
    importIntoCluster(reader, [await exported(client, 'orders')], { into: 'keys' }),
  ).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

test('backup: an incremental backup uploads only changes, and is unaffected by an interrupted or corrupt predecessor', async () => {
  using folder = temporaryFolder();
  const to = folder.path;
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await fill(client, 'logs', 40_000);
  const first = await backupCluster(client, { to });
  await fill(client, 'logs', 400);
  const stopping = new AbortController();
  await expect(
    backupCluster(client, { to, signal: stopping.signal, onProgress: () => stopping.abort() }),
  ).rejects.toThrow('aborted');
  expect(await verifyClusterBackup({ from: to })).toMatchObject({ id: first.id, records: 40_000 });
  const second = await backupCluster(client, { to });
  expect(second.records).toBe(40_400);
  expect(second.sentBytes / first.sentBytes).toBeLessThan(0.03);
  expect(await verifyClusterBackup({ from: to, id: '1' })).toMatchObject({ id: first.id, records: 40_000 });

  const damage = (file: string) => {
    const bytes = readFileSync(file);
    const middle = bytes.length >> 1;
    bytes[middle] = bytes.readUInt8(middle) ^ 1;
    writeFileSync(file, bytes);
  };
  const chunks = readdirSync(join(to, 'chunks')).map((name) => join(to, 'chunks', name));
  const [largest = ''] = chunks.sort((a, b) => readFileSync(b).length - readFileSync(a).length);
  damage(largest);
  await expect(verifyClusterBackup({ from: to })).rejects.toThrow(/chunks\/\w+ in .* is corrupt/);
  rmSync(largest);
  await expect(restoreCluster(client, { from: to })).rejects.toThrow('is missing');
  const third = await backupCluster(client, { to });
  expect(await verifyClusterBackup({ from: to, id: first.id })).toMatchObject({ records: 40_000 });
  damage(join(to, 'backups', third.id));
  await expect(verifyClusterBackup({ from: to })).rejects.toMatchObject({ code: 'BACKUP_INVALID' });
  expect(await backupCluster(client, { to })).toMatchObject({
    records: 40_400,
    warnings: [expect.stringContaining('corrupt')],
  });
});

test('backup: it works on a file system that cannot flush directories, but not on one that cannot flush files', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  await fill(cluster.client, 'logs', 10);
  await using handle = await open(import.meta.filename);
  let flushesFiles = true;
  using _sync = vi.spyOn(Object.getPrototypeOf(handle), 'sync').mockImplementation(async function (
    this: typeof handle,
  ) {
    if (!flushesFiles || (await this.stat()).isDirectory())
      throw Object.assign(new Error('EINVAL'), { code: 'EINVAL' });
  });
  const to = join(folder.path, 'new/backups');
  await backupCluster(cluster.client, { to });
  expect(await verifyClusterBackup({ from: to })).toMatchObject({ records: 10 });
  flushesFiles = false;
  await expect(backupCluster(cluster.client, { to })).rejects.toThrow('EINVAL');
});

test('backup: it warns if its location holds the backups of other partitions', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  await using other = await startCluster({ nodes: 1 });
  await cluster.client.partition('orders').append(1);
  await backupCluster(cluster.client, { to: folder.path });
  const { id, warnings } = await backupCluster(cluster.client, { to: folder.path });
  expect(warnings).toEqual([]);
  await backupCluster(other.client, { to: folder.path, newCluster: true });
  expect((await restoreCluster(other.client, { from: folder.path })).warnings).toEqual([
    expect.stringContaining(`none of the partitions of ${id}`),
  ]);
});

test('backup: a mistyped address or the directory of a node is refused', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  for (const to of ['s3:/logs/typo', 's3:logs', 'gs://logs'])
    await expect(backupCluster(cluster.client, { to })).rejects.toThrow('a directory or s3://bucket/prefix');
  writeFileSync(join(folder.path, 'meta.json'), '{}');
  await expect(backupCluster(cluster.client, { to: folder.path })).rejects.toThrow('the data of a node');
});

test('export: a key that is rewritten ahead of the reader is not lost, and an import keeps newer values', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const source = client.partition('source');
  await source.appendAll(Array.from({ length: 5000 }, (_, i) => i));
  await source.putMany([
    ['moving', 'old'],
    ['still', 'exported'],
  ]);
  const lines: string[] = [];
  for await (const chunk of exportFromCluster(client, 'source')) {
    if (lines.push(chunk) === 2) await source.put('moving', 'new');
  }
  const copy = client.partition('copy');
  expect(await importIntoCluster(client, lines, { into: 'copy' })).toMatchObject({ added: 5002 });
  expect(await all(copy.scan())).toEqual(await all(source.scan()));

  await copy.put('still', 'changed');
  expect(await importIntoCluster(client, lines, { into: 'copy' })).toMatchObject({ added: 0, replaced: 0 });
  expect(await copy.get('still')).toMatchObject({ value: 'changed' });
  await importIntoCluster(client, lines, { into: 'copy', overwrite: true });
  expect(await copy.get('still')).toMatchObject({ value: 'exported' });
  await expect(exported(client, 'missing')).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

test('mirror: a bad target or pattern is refused at once, and a missing package names its install command', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  for (const to of [
    'http://127.0.0.1:1/topic',
    'kafka://127.0.0.1/topic',
    'kafka://user:secret@127.0.0.1:1/topic',
    's3://',
  ])
    await expect(mirror(cluster.client, 'api*', { to })).rejects.toMatchObject({
      code: 'BAD_CONFIG',
      message: expect.not.stringContaining('secret'),
    });
  await expect(mirror(cluster.client, 'a*b', { to: 'kafka://127.0.0.1:1/topic' })).rejects.toMatchObject({
    code: 'BAD_REQUEST',
  });
  await expect(optionalPackage('not-installed', '1')).rejects.toThrow('run: npm install not-installed@1');
});

test.each(['finished', 'been given up'])(
  'backup: refuses to back up a cluster until its restore has %s',
  async (end) => {
    using folder = temporaryFolder();
    await using source = await startCluster({ nodes: 1 });
    await using target = await startCluster({ nodes: 1 });
    const [from, to] = [folder.path, folder.path];
    await fill(source.client, 'orders', 1000);
    const { id } = await backupCluster(source.client, { to });
    const stop = new AbortController();
    await expect(
      restoreCluster(target.client, { from, signal: stop.signal, onProgress: () => stop.abort() }),
    ).rejects.toThrow('abort');
    const refusal = await backupCluster(target.client, { to }).then(String, String);
    expect(refusal).toContain(`${id} into this cluster has not ended`);
    const [, partition = '', key = ''] = /mendlog delete (\S+) (\S+)/.exec(refusal) ?? [];
    await (end === 'finished'
      ? restoreCluster(target.client, { from })
      : target.client.partition(partition).delete(key));
    const { records } =
      (await (end === 'finished' ? source : target).client.partition('orders').details()) ?? {};
    const next = { to: end === 'finished' ? to : join(to, 'own') };
    expect(await backupCluster(target.client, next)).toMatchObject({ records, warnings: [] });
  },
);
