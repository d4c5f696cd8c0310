import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { expect, test } from 'vitest';

const OPTIONS = {
  consistency: 'ALL',
  waitFor: 'archive',
  retention: { maxAgeMs: 1000, maxRecords: 5 },
  logFormat: { timeField: 'at' },
} as const;

test.each(['REST', 'tRPC'])('partition options: %s removes none that a call omits', async (api) => {
  await using cluster = await BareCluster.start(1);
  const client = cluster.client('n1');
  await client.createPartition('app', OPTIONS);
  const put = (change: object) =>
    fetch(`${cluster.urlOf('n1')}${api === 'REST' ? '/api/partitions/app' : '/trpc/partitions.configure'}`, {
      method: api === 'REST' ? 'PUT' : 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ partitionId: 'app', ...OPTIONS, ...change }),
    });
  for (const [lost, change] of Object.entries({
    consistency: { consistency: undefined },
    waitFor: { waitFor: undefined },
    retention: { retention: undefined },
    'retention.maxRecords': { retention: { maxAgeMs: 1 } },
    'logFormat.timeField': { logFormat: { levelField: 'level' } },
  })) {
    const response = await put(change);
    expect([response.status, await response.text()]).toEqual([
      409,
      expect.stringContaining(`remove ${lost} from app`),
    ]);
  }
  expect((await put({ consistency: 'ONE', logFormat: undefined })).status).toBe(200);
  expect(await client.partition('app').details()).toMatchObject({ ...OPTIONS, consistency: 'ONE' });
});
