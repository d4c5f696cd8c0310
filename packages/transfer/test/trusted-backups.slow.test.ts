// Backups never mislead: a location takes the backups of one cluster only, records without an intact copy are
// reported, and a restore warns of records that retention will delete.

import type { Client } from '@mendlog/client';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { allValues } from '@mendlog/test-support/collect';
import { spoilFrames } from '@mendlog/test-support/spoil-frame';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { describe, expect, test } from 'vitest';
import { BACKUPS, packManifest, readManifest } from '../src/backup/manifest.ts';
import {
  backupCluster,
  exportFromCluster,
  restoreCluster,
  restorePartition,
  verifyClusterBackup,
} from '../src/index.ts';
import { openStore } from '../src/stores/open-store.ts';
import { onFlush } from './records.ts';

async function single() {
  const cluster = await BareCluster.start(1);
  return Object.assign(cluster, { own: cluster.client('n1') });
}

/** Starts a cluster with three records, and backs it up. */
async function production(backUp: (client: Client) => Promise<unknown>) {
  const cluster = await single();
  await cluster.own.partition('orders').putMany([1, 2, 3].map((n) => [`k${n}`, n]));
  await backUp(cluster.own);
  return cluster;
}

describe.each(['this release', 'an earlier release'])('a backup location written by %s', (release) => {
  const backUpTo = (to: string) => async (client: Client) => {
    await backupCluster(client, { to });
    using store = await openStore(to);
    const { founders: _, ...manifest } = await readManifest(store);
    if (release === 'an earlier release')
      await store.put(BACKUPS + manifest.id, await packManifest(manifest));
  };

  test('refuses another cluster, whether it is empty or has a partition of the same name', async () => {
    using folder = temporaryFolder();
    const backUp = backUpTo(folder.path);
    await using _original = await production(backUp);
    await using staging = await single();
    await expect(backUp(staging.own)).rejects.toThrow('another cluster');
    await staging.own.partition('orders').appendAll([1, 2, 3, 4]);
    await expect(backUp(staging.own)).rejects.toThrow('another cluster');
  });

  test('accepts a cluster that was restored from it, and still the original', async () => {
    using folder = temporaryFolder();
    const [from, backUp] = [folder.path, backUpTo(folder.path)];
    await using original = await production(backUp);
    await using restored = await single();
    expect(await restoreCluster(restored.own, { from })).toMatchObject({ records: 3, warnings: [] });
    await backUp(restored.own);
    await original.own.partition('orders').trim(3);
    await backUp(original.own);
    expect((await verifyClusterBackup({ from })).id).toMatch(/^000003-/);
  });
});

test('backup: after newCluster, a location refuses the original and the restored cluster', async () => {
  using folder = temporaryFolder();
  const to = folder.path;
  await using original = await production((client) => backupCluster(client, { to }));
  await using restored = await single();
  await restoreCluster(restored.own, { from: to });
  await backupCluster(restored.own, { to });
  await using successor = await single();
  await backupCluster(successor.own, { to, newCluster: true });
  for (const { own } of [original, restored])
    await expect(backupCluster(own, { to })).rejects.toThrow('another cluster');
});

describe.each([1, 3])('two records have no intact copy (nodes=%d)', (nodes) => {
  /** Backs up one record, writes four more, and corrupts two of those on every node. */
  async function corrupted(to: string) {
    const cluster = await BareCluster.start(nodes, { consistency: 'ALL' });
    await cluster.withClient(async (client) => {
      const visits = client.partition('visits');
      await visits.append('first');
      await backupCluster(client, { to });
      await visits.appendAll(['doomed append', 'second']);
      await visits.putMany([
        ['a', 'doomed put'],
        ['b', 'third'],
      ]);
    });
    await cluster.stopAll();
    for (const id of cluster.ids) spoilFrames(cluster.dataDirOf(id), [Buffer.from('doomed')], 0);
    await cluster.startAll();
    await cluster.allSeen();
    return Object.assign(cluster, { own: cluster.client('n1') });
  }

  test('an export fails after the intact records, and has no end marker', async () => {
    using folder = temporaryFolder();
    await using cluster = await corrupted(folder.path);
    let lines = '';
    const exportAll = async () => {
      for await (const chunk of exportFromCluster(cluster.own, 'visits')) lines += chunk;
    };
    await expect(exportAll()).rejects.toMatchObject({ details: { damaged: 2, records: 3 } });
    expect(lines).not.toContain('"end"');
  });

  test('a backup saves the other records, but only with allowIncomplete, and is not the default of a restore', async () => {
    using folder = temporaryFolder();
    const [to, from] = [folder.path, folder.path];
    await using cluster = await corrupted(to);
    const client = cluster.own;
    await expect(backupCluster(client, { to })).rejects.toThrow(/record 2-\w+ of visits.*--allow-incomplete/);
    // A write during the backup makes it list the keys.
    const flush = await onFlush(() => client.partition('visits').put('b', 'third'));
    const { id, ...backup } = await backupCluster(client, { to, allowIncomplete: true }).finally(() =>
      flush.mockRestore(),
    );
    expect(backup).toMatchObject({ isIncomplete: true, warnings: [expect.stringContaining('2 records')] });
    await expect(backupCluster(client, { to })).rejects.toThrow('--allow-incomplete');
    expect(await verifyClusterBackup({ from })).toMatchObject({
      records: 1,
      warnings: [expect.stringContaining(id)],
    });
    await using restored = await single();
    await expect(restoreCluster(restored.own, { from, id: id.slice(0, 6) })).rejects.toThrow('its full ID');
    await restoreCluster(restored.own, { from, id });
    expect(await restored.contents('visits')).toEqual(['b=third', 'first', 'second']);
  });
});

test.each([{ maxAgeMs: 1 }, { maxRecords: 0 }, { maxBytes: 1 }])(
  'restore: needs a choice if retention would delete records at once (%o)',
  async (retention) => {
    using folder = temporaryFolder();
    await using cluster = await BareCluster.start(1, { retention: { intervalMs: 3_600_000 } });
    const client = cluster.client('n1');
    await client.createPartition('api', { retention });
    await client.partition('api').appendAll([1, 2]);
    await backupCluster(client, { to: folder.path });
    await using limited = await single();
    await expect(restoreCluster(limited.own, { from: folder.path })).rejects.toThrow('--no-retention');
    expect(await limited.own.partition('api').details()).toBeUndefined();
    expect((await restoreCluster(limited.own, { from: folder.path, retention: true })).warnings).toEqual([]);
    expect(await limited.own.partition('api').details()).toMatchObject({ retention });
    await using kept = await single();
    expect((await restoreCluster(kept.own, { from: folder.path, retention: false })).warnings).toEqual([
      expect.stringContaining('api has no retention'),
    ]);
    expect((await kept.own.partition('api').details())?.retention).toBeUndefined();
    expect(await allValues(kept.own.partition('api').scan())).toEqual([1, 2]);
    await expect(
      restorePartition(kept.own, { from: folder.path, partition: 'api', into: 'b' }),
    ).rejects.toThrow('--no-retention');
    await restorePartition(kept.own, { from: folder.path, partition: 'api', into: 'b', retention: false });
    expect(await kept.own.partition('b').details()).toMatchObject({ records: 2 });
    expect((await kept.own.partition('b').details())?.retention).toBeUndefined();
  },
);
