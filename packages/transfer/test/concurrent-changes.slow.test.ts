// Backups, restores, exports and imports that meet a trim, a purge or other records.
import { randomBytes } from 'node:crypto';
import { bytesCodec, type Client, type TailGap, textCodec } from '@mendlog/client';
import { encodeFrame, originFromBits } from '@mendlog/core';
import { all } from '@mendlog/test-support/collect';
import { eventually } from '@mendlog/test-support/eventually';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { expect, test } from 'vitest';
import { ClusterCalls } from '../src/cluster/cluster-calls.ts';
import { loadFrames } from '../src/cluster/load-frames.ts';
import { backupCluster, exportFromCluster, importIntoCluster, restoreCluster } from '../src/index.ts';
import { exported, fill, onFlush } from './records.ts';

/** The counter up to which a partition refuses new records. It asks with a delete, up to which a purge then fences. */
async function fenceOf(client: Client, partition: string, counter: number): Promise<number> {
  const version = { counter, origin: originFromBits(randomBytes(8).readBigUInt64BE()) };
  const probe = encodeFrame({
    version,
    timeMs: 1,
    key: version.origin,
    tombstone: true,
    value: new Uint8Array(0),
  });
  return (await loadFrames(new ClusterCalls(client, undefined), partition, [probe])).fencedTo;
}

test('backup: a trim that overtakes the backup leaves no gap, and is reported to the operator and the consumer', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const logs = cluster.client.partition('logs');
  await cluster.client.consumers.reset('logs', 'billing', { to: 'end' });
  await fill(cluster.client, 'logs', 60_000);
  let records = 0;
  using _sync = await onFlush(async () => {
    if (records > 0) await logs.trim(55_000);
  });
  const backup = await backupCluster(cluster.client, {
    to: folder.path,
    onProgress: (done) => ({ records } = done),
  });
  expect(backup.warnings).toEqual([
    'logs was trimmed during the backup, which lacks its records up to 55000',
  ]);

  await using target = await startCluster({ nodes: 1 });
  expect((await restoreCluster(target.client, { from: folder.path })).warnings).toEqual(backup.warnings);
  expect(await exported(target.client, 'logs')).toBe(await exported(cluster.client, 'logs'));
  const stop = new AbortController();
  const gaps: TailGap[] = [];
  await target.client
    .partition('logs', { codec: bytesCodec })
    .consume('billing', () => stop.abort(), { signal: stop.signal, onGap: (gap) => gaps.push(gap) });
  expect(gaps).toMatchObject([{ cause: 'trim', to: 55_000 }]);
});

test('backup: trimming records that were already read does not affect the backup', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  await fill(cluster.client, 'logs', 60_000);
  let records = 0;
  using _sync = await onFlush(async () => {
    if (records > 30_000) await cluster.client.partition('logs').trim(1000);
  });
  const backup = await backupCluster(cluster.client, {
    to: folder.path,
    onProgress: (done) => ({ records } = done),
  });
  expect(backup).toMatchObject({ records: 60_000, warnings: [] });
  expect(await cluster.client.partition('logs').details()).toMatchObject({ trimmedTo: 1000 });
});

test('export: warns about a concurrent trim', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  await fill(cluster.client, 'logs', 10);
  const warnings: string[] = [];
  for await (const _ of exportFromCluster(cluster.client, 'logs', { onWarning: (one) => warnings.push(one) }))
    await cluster.client.partition('logs').trim(4);
  expect(warnings).toEqual(['logs was trimmed during the export, which may lack records up to 4']);
});

test('restore: it resumes after a purge, also among the keys that were rewritten during the backup', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const source = cluster.client.partition('keys', { codec: textCodec });
  const keys = [...'abcdefghij'];
  await source.delete('gone');
  await source.putMany(keys.map((key) => [key, 'old']));
  // Against the order of the keys, so that the first chunk of them has the highest versions.
  const unwritten = keys.toReversed();
  using _sync = await onFlush(async () => {
    for (const key of unwritten.splice(0)) await source.put(key, key.repeat(900_000));
  });
  await backupCluster(cluster.client, { to: folder.path });

  await using target = await startCluster({
    nodes: 1,
    writeTimeoutMs: 1000,
    tombstones: { purgeIntervalMs: 100 },
  });
  const stopping = new AbortController();
  const onProgress = ({ records }: { records: number }) => records > 11 && stopping.abort();
  await expect(
    restoreCluster(target.client, { from: folder.path, signal: stopping.signal, onProgress }),
  ).rejects.toThrow('aborted');
  await eventually(
    'a purge',
    () => fenceOf(target.client, 'keys', 21),
    (fence) => fence === 21,
  );
  await restoreCluster(target.client, { from: folder.path });
  const entries = await all(target.client.partition('keys', { codec: textCodec }).entries());
  expect(entries.map(({ key, value }) => [key, value.length])).toEqual(keys.map((key) => [key, 900_000]));
});

test('restore: a cluster that has dropped one of the partitions is refused before anything is restored', async () => {
  using folder = temporaryFolder();
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await fill(client, 'a', 1);
  await fill(client, 'b', 1);
  await backupCluster(client, { to: folder.path });
  await using target = await startCluster({ nodes: 1 });
  await fill(target.client, 'b', 1);
  await target.client.partition('b').drop();
  await expect(restoreCluster(target.client, { from: folder.path })).rejects.toThrow(
    'used the counters of b',
  );
  expect(await all(target.client.partitions())).toEqual([]);
  await using fresh = await startCluster({ nodes: 1 });
  expect(await restoreCluster(fresh.client, { from: folder.path })).toMatchObject({ records: 2 });
});

test('import: it never replaces a different record that has the same version', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  await fill(client, 'old', 50);
  await fill(client, 'new', 50);
  const before = await exported(client, 'new');
  for (const overwrite of [false, true])
    await expect(
      importIntoCluster(client, [await exported(client, 'old')], { into: 'new', overwrite }),
    ).rejects.toThrow(/new has a different record with the version 1-.*nothing was imported/);
  expect(await importIntoCluster(client, [before])).toMatchObject({ records: 50, added: 0 });
  expect(await exported(client, 'new')).toBe(before);
});
