// Lists, prunes and restores backups in a real S3 server on loopback.

import { runMendlog } from '@mendlog/test-support/command';
import { temporaryFolder } from '@mendlog/test-support/temporary-folder';
import { startCluster } from '@mendlog/testing';
import { backupCluster, listBackups, pruneBackups } from '@mendlog/transfer';
import { expect, test } from 'vitest';
import { BUCKET, startRclone, startS3 } from '../../bench/src/targets/s3-server.ts';
import { S3Store } from '../../packages/transfer/src/stores/s3-store.ts';

test.each([
  ['SeaweedFS', startS3],
  ['rclone', startRclone],
])('S3: backups and prunes run concurrently, and a dropped partition is restored (%s)', async (_, start) => {
  using folder = temporaryFolder();
  await using server = await start(folder.path);
  await using cluster = await startCluster({ nodes: 1 });
  const { client } = cluster;
  const [from, s3] = [`s3://${BUCKET}/nightly`, server.options];
  const env = { ...server.env, AWS_ENDPOINT_URL_S3: s3.endpoint, AWS_REGION: s3.region };
  const run = (...args: string[]) => runMendlog(args, { env });
  const backUp = async (to = from) => {
    await client.partition('logs').append('line');
    return await backupCluster(client, { to, s3 });
  };
  const prune = () => pruneBackups({ from, s3, keep: 1 });
  await backUp(`${from}-other`);
  await backUp();
  using store = await S3Store.open(from, s3);
  // It has no generation, like a chunk of an earlier release.
  await store.put(`chunks/${'0'.repeat(64)}`, new Uint8Array(20));
  for (let round = 0; round < 5; round++) await Promise.all([backUp(), prune(), backUp(), prune()]);
  const { id } = await backUp();
  expect(await run('backups', 'prune', '--from', from, '--keep', '1', '--yes')).toMatchObject({ status: 0 });
  expect(JSON.parse((await run('backups', 'list', '--from', from, '--json')).stdout)).toMatchObject({
    id,
    state: 'complete',
  });
  expect((await store.list('chunks/')).size).toBe(1);
  expect(await listBackups({ from: `${from}-other`, s3 })).toMatchObject([{ state: 'complete' }]);

  await client.partition('logs').drop();
  const restore = ['restore', from, '--cluster', cluster.urls.join(), '--into', 'copy'];
  expect((await run(...restore)).stderr).toContain('--into needs --partition');
  expect((await run(...restore, '--partition', 'logs')).stdout).toContain('restored 13 records into copy');
});
