/**
 * An import into a serial partition, and a client whose first write races it. I34: no imported record is stored at or
 * above the counter of a write. I35: a scan finds every record that was acknowledged.
 */
import { textCodec } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { encodeFrame, encodeItems, formatVersion } from '@mendlog/core';
import { attempt } from './attempt.ts';
import type { Workload, WorkloadContext } from './workload.ts';

const PARTITION = 'imported@serial';
const ORIGIN = '0000000000001';

export function serialImportWorkloads({ cluster, monitors }: WorkloadContext): Workload[] {
  const { world, scenario } = cluster;
  const random = world.randomOf('imports');
  const [importer, writer] = [cluster.connect('importer'), cluster.connect('writer')];
  const partition = writer.partition(PARTITION, { codec: textCodec });
  const writesFromMs = random.below(scenario.durationMs);
  const acknowledged: string[] = [];
  let counter = 0;

  const load = async (): Promise<void> => {
    await world.scheduler.sleep(random.below(300));
    const versions = Array.from({ length: random.between(1, 3) }, () => {
      counter += random.between(1, 2);
      return { counter, origin: ORIGIN };
    });
    const frames = versions.map((version) =>
      encodeFrame({ version, timeMs: Math.floor(world.trueMs), value: Buffer.from('imported') }),
    );
    const input = { partition: PARTITION, packed: encodeItems(PARTITION, frames) };
    const loading = poolOf(importer).request(PARTITION, ({ call }) => call.transfer.load.mutate(input));
    if (await attempt(world, 'serial import', loading)) acknowledged.push(...versions.map(formatVersion));
  };

  const write = async (): Promise<void> => {
    await world.scheduler.sleep(Math.max(writesFromMs - world.scheduler.nowMs, random.below(600)));
    const written = await attempt(world, 'append beside an import', partition.append('written'));
    if (written !== undefined) acknowledged.push(written.version);
  };

  const read = async (): Promise<boolean> => {
    const scanning = Array.fromAsync(partition.scan(), ({ version }) => version);
    const found = await attempt(world, 'scan of an import', scanning);
    if (found === undefined) return false;
    for (const version of acknowledged.filter((one) => !found.includes(one)))
      world.violated('I35', `a scan misses ${version}`, PARTITION);
    const stored = monitors.ledger.all(PARTITION).map(({ version }) => version);
    const first = Math.min(...stored.flatMap((one) => (one.origin === ORIGIN ? [] : one.counter)));
    for (const version of stored.filter((one) => one.origin === ORIGIN && one.counter >= first))
      world.violated('I34', `${formatVersion(version)} is imported, although ${first} is written`, PARTITION);
    return true;
  };

  return [
    { step: load, close: importer.close },
    { step: write, read, close: writer.close },
  ];
}
