/** An operator who changes the retention of partitions now and then, and a client whose key expires. */
import { toMendlogError } from '@mendlog/core';
import { SKEW_MS_MAX } from '../invariants/retention-monitor.ts';
import type { Workload, WorkloadContext } from './workload.ts';

/** The choices for `maxAgeMs`. Some records reach the first age during a run, and none reaches the second. */
const AGES_MS = [3000, 3_600_000] as const;
/** The consumer never runs, so nothing is trimmed. */
const CODES = { retention: { maxAgeMs: 2000 }, waitFor: 'absent' };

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

/** Checks I43: gets, listings, scans and conditions find a key until it is `maxAgeMs` old by true time, and no longer. */
export function expiryWorkload({ cluster }: WorkloadContext): Workload {
  const { world } = cluster;
  const random = world.randomOf('expiry');
  const client = cluster.connect('codes');
  const codes = client.partition('codes@serial');
  const written: { key: string; fromMs: number; toMs: number }[] = [];
  const finds = {
    get: async (key: string) => (await codes.get(key)) !== undefined,
    entries: (key: string) => includes(codes.entries(), key),
    scan: (key: string) => includes(codes.scan(), key),
    // The version is never the key's, so this writes nothing.
    condition: (key: string) =>
      codes.delete(key, { ifVersion: '1-0000000000000' }).catch((thrown: unknown) => {
        if (toMendlogError(thrown).code !== 'CONFLICT') throw thrown;
        return toMendlogError(thrown).details.isAbsent !== true;
      }),
  };
  const step = async (): Promise<void> => {
    const fromMs = world.trueMs;
    if (written.length === 0) await client.ensurePartition(codes.name, CODES);
    if (written.length === 0 || random.chance(0.05)) {
      await codes.put(`${fromMs}.`, 1);
      written.push({ key: `${fromMs}.`, fromMs, toMs: world.trueMs });
      return;
    }
    const [put, how] = [random.of(written), random.of(['get', 'entries', 'scan', 'condition'] as const)];
    const isKnown = cluster.machines.every(({ disk }) => disk.contents.catalog.has(codes.name));
    const isFound = await finds[how](put.key);
    // A node that has not heard of the limit cannot apply it.
    if (isFound && !isKnown) return;
    const ageMs = Math.round(isFound ? fromMs - put.toMs : world.trueMs - put.fromMs);
    world.count(isFound ? 'unexpired key' : 'expired key');
    if ((ageMs - CODES.retention.maxAgeMs) * (isFound ? 1 : -1) > SKEW_MS_MAX)
      world.violated(
        'I43',
        `${how} ${isFound ? 'finds' : 'misses'} a key that is ${ageMs} ms old`,
        codes.name,
      );
  };
  return {
    step: () => Promise.allSettled([step()]).then(() => world.scheduler.sleep(random.below(150))),
    close: client.close,
  };
}

async function includes(
  records: AsyncIterable<{ readonly key?: string | undefined }>,
  key: string,
): Promise<boolean> {
  for await (const record of records) if (record.key === key) return true;
  return false;
}
