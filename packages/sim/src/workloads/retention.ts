/** An operator who changes the retention of partitions now and then. */
import type { Workload, WorkloadContext } from './workload.js';

/** The choices for `maxAgeMs`. Some records reach the first age during a run, and none reaches the second. */
const AGES_MS = [3000, 3_600_000] as const;

export function retentionWorkload({ cluster, recorder }: WorkloadContext): Workload {
  const { scheduler } = cluster.world;
  const random = cluster.world.randomOf('retention');
  const client = cluster.connect('operator');
  // This limit is never reached. Incrementing it makes each setting unique.
  let maxBytes = 1_000_000_000;
  return {
    async step() {
      await scheduler.sleep(random.below(1200));
      const retention = {
        maxRecords: random.chance(0.7) ? random.of([2, 4, 8, 16]) : null,
        maxAgeMs: random.chance(0.7) ? random.of(AGES_MS) : null,
        maxBytes: maxBytes++,
      };
      await recorder.attempt('change', () =>
        client.partition(random.of(cluster.scenario.partitions)).update({ retention }),
      );
    },
    close: client.close,
  };
}
