import { createServer } from 'node:http';
import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { mendlog, runMendlog } from '@mendlog/test-support/command';
import { listenLocally } from '@mendlog/test-support/listen';
import { expect, test } from 'vitest';

test('mirror: records that were trimmed before it copied them fail the command, unless it may skip them', async () => {
  await using cluster = await BareCluster.start(1);
  await using s3 = createServer((request, response) => request.resume().on('end', () => response.end()));
  const env = {
    MENDLOG_CLUSTER: cluster.urlOf('n1'),
    AWS_ENDPOINT_URL_S3: await listenLocally(s3),
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'test-key',
    AWS_SECRET_ACCESS_KEY: 'test-secret',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  const client = cluster.client('n1');
  const api = client.partition('api');
  await api.appendAll([1, 2, 3]);
  await client.consumers.reset('api', 'archive', { to: 'end' });
  await api.appendAll([4, 5, 6]);
  await api.trim(5);
  const mirror = (name: string) => [
    'mirror',
    'api*',
    '--to',
    's3://logs/a',
    '--batch-wait',
    '10ms',
    '--name',
    name,
  ];
  const { status, stderr } = await runMendlog(mirror('archive'), { env });
  expect([status === 0, stderr]).toEqual([
    false,
    expect.stringMatching(/from 4 to 5 .* pass --skip-missing/),
  ]);
  expect(await client.consumers.list()).toMatchObject([{ position: 3 }]);

  await using _skipping = mendlog([...mirror('archive'), '--skip-missing'], { env });
  await using _new = mendlog(mirror('new'), { env });
  await expect
    .poll(() => client.consumers.list(), { timeout: 60_000 })
    .toMatchObject([{ position: 6 }, { position: 6 }]);
}, 120_000);
