/**
 * A consumer of a serial partition, which stops and crashes at random. I38: a batch has all retained records of a write
 * or none, and records come in counter order. I21: every record that remains is handled.
 */
import { type Client, type ConsumedRecord, textCodec } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { formatVersion, toMendlogError } from '@mendlog/core';
import { kindOfPartition } from '../scenario.ts';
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
  let [stop, highest] = [new AbortController(), 0];
  let client: Client | undefined;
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
      if (client !== undefined && random.chance(0.2)) poolOf(client).close();
      stop.abort();
      void client?.close();
      [stop, client] = [new AbortController(), cluster.connect('consumer')];
      const { signal } = stop;
      const options = {
        batchRecordsMax: random.of([1, 3, 1000]),
        signal,
        onError() {},
        onGap() {},
        onLost() {},
      };
      client
        .partition(partition, { codec: textCodec })
        .consume('totals', handle, options)
        .catch(
          (thrown) => signal.aborted || world.violated('I21', toMendlogError(thrown).message, partition),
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
      stop.abort();
      await client?.close();
    },
  };
}
