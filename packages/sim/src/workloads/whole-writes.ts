/**
 * A consumer of a serial partition, which stops and crashes at random. I38: a batch has all retained records of a write
 * or none, and records come in counter order. I21: every record that remains is handled.
 */
import { type ConsumedRecord, textCodec } from '@mendlog/client';
import { formatVersion } from '@mendlog/core';
import { kindOfPartition } from '../scenario.ts';
import { ConsumerProcesses } from './consumer-processes.ts';
import type { Workload, WorkloadContext } from './workload.ts';

export function wholeWritesWorkload(
  partition: string,
  { cluster, monitors, recorder }: WorkloadContext,
): Workload {
  const { world } = cluster;
  const random = world.randomOf(`consumer of ${partition}`);
  const handled = new Set<string>();
  /** The versions of each batch, and those that were retained when it was delivered. */
  const batches: { readonly own: string[]; readonly retained: string[] }[] = [];
  const processes = new ConsumerProcesses(world, 'I21', partition);
  let highest = 0;
  const retained = (): string[] =>
    monitors.ledger
      .live(partition, cluster.removedTo(partition))
      .map(({ version }) => formatVersion(version));

  const handle = async (records: ConsumedRecord<string>[]): Promise<void> => {
    const own = records.map(({ version }) => version);
    batches.push({ own, retained: retained() });
    world.count('serial batch consumed');
    world.trace.note('consumer', `handles ${partition} ${own}`);
    for (const [i, { id, key, version }] of records.entries()) {
      const isNew = key === undefined && !handled.has(version);
      if (id <= (records[i - 1]?.id ?? 0) || (isNew && id < highest))
        world.violated('I38', `a consumer gets ${version} after ${highest}`, partition);
      highest = Math.max(highest, id);
      handled.add(version);
    }
    await world.scheduler.sleep(random.of([0, 5, 200]));
  };

  return {
    async step() {
      void processes.stop(1, processes.started.has(1) && random.chance(0.2))?.close();
      const [client, batchRecordsMax] = [cluster.connect('consumer'), random.of([1, 3, 1000])];
      const source = client.partition(partition, { codec: textCodec });
      processes.start(1, client, (options) =>
        source.consume('totals', handle, { ...options, batchRecordsMax }),
      );
      await world.scheduler.sleep(random.below(3000));
    },
    async read() {
      await world.eventually('I21', () => {
        const missing = retained().find((version) => !handled.has(version));
        return missing && `a consumer of ${partition} has not handled ${missing}`;
      });
      const { operations } = recorder.histories[kindOfPartition(partition)].history();
      const writes = operations.filter((one) => one.partition === partition && one.op !== 'get');
      for (const write of Map.groupBy(writes, ({ start }) => start).values()) {
        const versions = write.flatMap(({ version }) => (version ? formatVersion(version) : []));
        for (const { own, retained } of batches.filter(({ own }) =>
          versions.some((one) => own.includes(one)),
        ))
          if (versions.some((one) => !own.includes(one) && retained.includes(one)))
            world.violated('I38', `the batch ${own} has a part of the write ${versions}`, partition);
      }
      return true;
    },
    async close() {
      await processes.stop(1, false)?.close();
    },
  };
}
