// Real nodes whose wall clock is wrong at startup or is corrected later: recent records do not expire, and queued
// jobs still run.

import { BareCluster } from '@mendlog/test-support/bare-cluster';
import { soon } from '@mendlog/test-support/eventually';
import { draftsOf } from '@mendlog/test-support/records';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

const realNow = Date.now;
/** The offset of the clock that all nodes share. */
let aheadMs = 0;

beforeEach(() => {
  aheadMs = 0;
  vi.spyOn(Date, 'now').mockImplementation(() => realNow() + aheadMs);
});
afterEach(() => {
  vi.restoreAllMocks();
});

describe('clocks', () => {
  test('clocks: restarting all nodes with clocks two days ahead does not expire recent records (n=1, 3)', async () => {
    for (const nodes of [1, 3]) {
      aheadMs = 0;
      await using cluster = await BareCluster.start(nodes, { retention: { intervalMs: 20 } });
      const { service } = cluster.node('n1');
      await service.createPartition('orders', { retention: { maxAgeMs: DAY_MS } });
      await service.write([draftsOf('orders', [Buffer.from('x')])], {});
      for (const id of cluster.ids) await cluster.stop(id);
      aheadMs = 2 * DAY_MS;
      await Promise.all(cluster.ids.map((id) => cluster.start(id)));
      await cluster.allSeen();
      // A trimmed partition shows that a retention pass has run.
      const { service: again } = cluster.node('n1');
      await again.createPartition('other', { retention: { maxRecords: 1 } });
      await again.write([draftsOf('other', [Buffer.from('x'), Buffer.from('y')])], {});
      await soon(
        'retention to have a turn',
        () => again.partition('other'),
        ({ records }) => records === 1,
      );
      expect(await again.partition('orders')).toMatchObject({ records: 1, trimmedTo: 0 });
      const [, behind] = /^mendlog_sure_time_behind_seconds\S* (\d+)/m.exec(await again.metrics()) ?? [];
      expect(Number(behind) / 86_400).toBeCloseTo(2, 2);
    }
  });

  test('clocks: a job queued while the clock was an hour ahead runs after the clock is corrected', async () => {
    await using cluster = await BareCluster.start(2);
    const { service } = cluster.node('n1');
    await service.write([draftsOf('orders', [Buffer.from('x')])], {});
    for (const each of cluster.services) await each.setPaused(true);
    aheadMs = HOUR_MS;
    await service.trigger({ partitionId: 'orders' });
    aheadMs = 0;
    for (const each of cluster.services) await each.setPaused(false);
    const jobs = await soon(
      'the job to end',
      async () => (await Promise.all(cluster.services.map((each) => each.jobs({ limit: 10 })))).flat(),
      (pages) => pages.some(({ jobs: [job] }) => job?.status === 'COMPLETED'),
    );
    expect(jobs.flatMap((page) => page.jobs)).toHaveLength(1);
  });
});
