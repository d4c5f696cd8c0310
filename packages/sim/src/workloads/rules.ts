/** An operator who sets and removes retention rules, and exempts partitions from them. */
import type { Workload, WorkloadContext } from './workload.ts';

/** A partition that gets no puts, so that no live key keeps a rule from trimming it. */
export const LOG_PARTITION = 'kept-1';
const TRIM_MS_MAX = 20_000;
const NO_OPTIONS = { waitFor: null, retention: null };
const PATTERNS = ['*', 'kept*', 'kept*', LOG_PARTITION] as const;

export function rulesWorkload({ cluster, recorder }: WorkloadContext): Workload {
  const { world, scenario } = cluster;
  const { scheduler } = world;
  const random = world.randomOf('rules');
  const client = cluster.connect('operator');
  // A counter that is mixed into the settings, to make each one unique.
  let changes = 0;
  const limits = () => ({
    maxAgeMs: random.of([300, 300, 3000, 3_600_000, 3_600_000]) + changes++,
    maxTotalBytes: random.chance(0.5) ? random.of([300, 2000]) : undefined,
  });
  const operations = {
    set: () => client.retention.set(random.of(PATTERNS), limits()),
    remove: () => client.retention.remove(random.of(PATTERNS)),
    /**
     * Sets a tiny age limit, then a large one. A leader that misses the second change would wrongly trim by the first.
     */
    async relax() {
      await client.retention.set(LOG_PARTITION, { maxAgeMs: ++changes });
      await scheduler.sleep(random.below(1000));
      await client.retention.set(LOG_PARTITION, { maxAgeMs: 3_600_000 + changes });
    },
    preview: () => client.retention.preview(random.of(PATTERNS), limits()),
    configure: () =>
      client.partition(random.of(scenario.partitions)).update({
        ...NO_OPTIONS,
        ...random.of([{}, { waitFor: `absent${changes++}` }, { retention: { maxRecords: 1e9 + changes++ } }]),
      }),
  };
  return {
    async step() {
      await recorder.attempt<unknown>(
        'change',
        operations[random.weighted({ set: 6, relax: 5, remove: 2, preview: 1, configure: 2 })],
      );
      await scheduler.sleep(random.below(800));
    },
    /**
     * Checks that a rule does trim on a healed cluster (I16). This may take another attempt, since an earlier change
     * that timed out can still take effect.
     */
    async read() {
      const { outcome } = await recorder.attempt('change', async () => {
        await client.partition(LOG_PARTITION).append(`last ${changes++}`);
        await client.partition(LOG_PARTITION).update(NO_OPTIONS);
        await client.retention.set(LOG_PARTITION, { maxAgeMs: changes++, maxTotalBytes: 1 });
      });
      if (outcome !== 'ok') return false;
      const isTrimmed = (): boolean =>
        cluster.replicasOf(LOG_PARTITION).every(({ disk }) => !disk.flushed.summary(LOG_PARTITION)?.records);
      for (let waitedMs = 0; waitedMs < TRIM_MS_MAX && !isTrimmed(); waitedMs += 100)
        await scheduler.sleep(100);
      return isTrimmed();
    },
    close: client.close,
  };
}
