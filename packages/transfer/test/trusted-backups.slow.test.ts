// The latest backup is a whole one of the same cluster, and a restore says what it will not keep.

import { spoilFrames } from '@mendlog/test-support/spoil-frame';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { TestCluster } from '@mendlog/test-support/test-cluster';
import { expect, test } from 'vitest';
import { readManifest, writeManifest } from '../src/backup/manifest.js';
import { backupCluster, exportFromCluster, restoreCluster, verifyClusterBackup } from '../src/index.js';
import { openStore } from '../src/stores/open-store.js';
import { onFlush } from './records.js';

async function single() {
  const cluster = await TestCluster.start(1);
  return Object.assign(cluster, { own: cluster.client('n1') });
}

test.each(['this release', 'an earlier release'])(
  'backup: only the original or a restored cluster may add to a location written by %s',
  async (release) => {
    using folder = temporaryFolder();
    const to = folder.path;
    await using production = await single();
    await using staging = await single();
    await using restored = await single();
    const backUp = async ({ own }: typeof production) => {
      await backupCluster(own, { to });
      using store = await openStore(to, undefined);
      const { founders: _, ...manifest } = await readManifest(store, {});
      if (release === 'an earlier release') await writeManifest(store, manifest, undefined);
    };
    await production.own.partition('orders').putMany([1, 2, 3].map((n) => [`k${n}`, n]));
    await backUp(production);
    await expect(backUp(staging)).rejects.toThrow('another cluster');
    await staging.own.partition('orders').appendMany([1, 2, 3, 4]);
    await expect(backUp(staging)).rejects.toThrow('another cluster');
    expect(await restoreCluster(restored.own, { from: to })).toMatchObject({ records: 3, warnings: [] });
    await backUp(restored);
    await production.own.partition('orders').trim(3);
    await backUp(production);
    expect((await verifyClusterBackup({ from: to })).id).toMatch(/^000003-/);
    if (release !== 'this release') return;
    await backupCluster(staging.own, { to, newCluster: true });
    for (const former of [production, restored])
      await expect(backUp(former)).rejects.toThrow('another cluster');
  },
);

test.each([1, 3])(
  'backup: records with no intact copy do not keep the others from being saved (nodes=%d)',
  async (nodes) => {
    using folder = temporaryFolder();
    const [to, from] = [folder.path, folder.path];
    await using cluster = await TestCluster.start(nodes, { consistency: 'ALL' });
    await cluster.withClient(async (client) => {
      const visits = client.partition('visits');
      await visits.append('first');
      await backupCluster(client, { to });
      await visits.appendMany(['doomed append', 'second']);
      await visits.putMany([
        ['a', 'doomed put'],
        ['b', 'third'],
      ]);
    });
    await cluster.stopAll();
    for (const id of cluster.ids) spoilFrames(cluster.dataDirOf(id), [Buffer.from('doomed')], 0);
    await cluster.startAll();
    await cluster.allSeen();
    const client = cluster.client('n1');

    let lines = '';
    const exportAll = async () => {
      for await (const chunk of exportFromCluster(client, 'visits')) lines += chunk;
    };
    await expect(exportAll()).rejects.toMatchObject({ details: { damaged: 2, records: 3 } });
    expect(lines).not.toContain('"end"');
    await expect(backupCluster(client, { to })).rejects.toThrow(/record 2-\w+ of visits.*--allow-incomplete/);
    // A write meanwhile makes it list the keys.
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
    await restoreCluster(restored.own, { from, id });
    expect(await restored.contents('visits')).toEqual(['b=third', 'first', 'second']);
  },
);

test.each([{ maxAgeMs: 1 }, { maxRecords: 0 }, { maxBytes: 1 }])(
  'restore: warns about records that retention will delete immediately (%o)',
  async (retention) => {
    using folder = temporaryFolder();
    await using cluster = await TestCluster.start(1, { retention: { intervalMs: 3_600_000 } });
    const client = cluster.client('n1');
    await client.createPartition('api', { retention });
    await client.partition('api').appendMany([1, 2]);
    await backupCluster(client, { to: folder.path });
    await using limited = await single();
    expect((await restoreCluster(limited.own, { from: folder.path })).warnings).toEqual([
      expect.stringContaining('retention deletes 2 of the 2 restored records of api'),
    ]);
    await using kept = await single();
    expect((await restoreCluster(kept.own, { from: folder.path, retention: false })).warnings).toEqual([
      expect.stringContaining('api has no retention'),
    ]);
    expect((await kept.own.partition('api').details())?.retention).toBeUndefined();
  },
);
