// A directory takes its first secret in place, and a cluster rotates it by rolling restarts.
import { rmSync } from 'node:fs';
import { loadKernel } from '@mendlog/merkle';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { restoreBackup, verifyBackup } from '@mendlog/transfer/offline';
import { describe, expect, test } from 'vitest';

const [OLD, NEW] = ['the first secret of the cluster', 'the second secret of the cluster'];
const IDS = ['a', 'b', 'c'];

function allUp(cluster: BareCluster) {
  return soon(
    'every node to see all members',
    () => Promise.all(IDS.map((id) => cluster.node(id).service.health())),
    (views) => views.every(({ nodes }) => nodes.every((one) => one.status === 'UP' && !one.withoutVote)),
  );
}

describe('secrets', { timeout: 180_000 }, () => {
  test('a data directory accepts its first secret, and requires it from then on', async () => {
    await using cluster = BareCluster.empty();
    await cluster.start('a');
    await cluster.client('a').partition('settings').put('colour', 'green');
    await cluster.stop('a');
    const client = await cluster.form(['a', 'b'], { secret: OLD });
    expect(await client.partition('settings').get('colour', { consistency: 'ALL' })).toMatchObject({
      value: 'green',
    });
    for (const id of ['a', 'b']) await cluster.stop(id);
    for (const options of [{}, { secret: NEW }])
      await expect(cluster.start('a', options)).rejects.toMatchObject({ code: 'BAD_CONFIG' });
  });

  test('records, tokens and backups outlast a rotation, and the old secret does not', async () => {
    await using cluster = BareCluster.empty();
    const admin = await cluster.form(IDS, { secret: OLD, access: 'tokens' });
    const { token } = await admin.createToken('app', { read: ['*'], append: ['*'], put: ['*'] });
    const settings = cluster.client('a', { token }).partition('settings');
    await settings.put('colour', 'green');
    await cluster.node('a').backup(cluster.dataDirOf('before'));
    const passes = [
      { secret: OLD, previousSecret: NEW },
      { secret: NEW, previousSecret: OLD },
      { secret: NEW },
    ];
    for (const [pass, secrets] of passes.entries())
      for (const id of IDS) {
        await cluster.stop(id);
        await cluster.start(id, { ...secrets, access: 'tokens' });
        await allUp(cluster);
        await settings.put('step', `${pass} ${id}`);
      }
    await expect(cluster.client('a', { secret: OLD, timeoutMs: 2000 }).tokens()).rejects.toThrow(
      /secret|token/,
    );

    await cluster.node('b').backup(cluster.dataDirOf('after'));
    await verifyBackup(cluster.dataDirOf('after'), { kernel: loadKernel(), secret: Buffer.from(NEW) });
    for (const id of ['a', 'c']) {
      await cluster.stop(id);
      rmSync(cluster.dataDirOf(id), { recursive: true });
      if (id === 'a')
        await restoreBackup({ from: cluster.dataDirOf('before'), to: cluster.dataDirOf('a'), tokens: true });
      await cluster.start(id, { secret: NEW, access: 'tokens', ...(id === 'a' && { previousSecret: OLD }) });
      await allUp(cluster);
    }
    for (const id of IDS) expect(await cluster.recordsOn(id)).toBe(2);
    expect(await settings.get('colour')).toMatchObject({ value: 'green' });
  });
});

test('secrets: an empty node that started before its peers adopts their hash secret on restart', async () => {
  await using cluster = await BareCluster.start(3, { secret: OLD });
  await cluster
    .client('n1', { secret: OLD })
    .partition('settings')
    .put('colour', 'green', { consistency: 'ALL' });
  await cluster.stopAll();
  await cluster.startAll({ secret: NEW, previousSecret: OLD });
  await cluster.stopAll();
  cluster.wipe('n3');
  await cluster.start('n3', { secret: NEW });
  await cluster.startAll({ secret: NEW }, ['n1', 'n2']);
  await cluster.stop('n3');
  await cluster.start('n3', { secret: NEW });
  await cluster.allSeen();
  expect(await cluster.recordsOn('n3')).toBe(1);
});
