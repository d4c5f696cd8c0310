/**
 * Two workers that consume one partition, or all those of a run by patterns, and stop and crash at random. They get every
 * record or are told of its removal (I21), in order (I44).
 */
import { type Client, type ConsumeHandler, textCodec } from '@mendlog/client';
import { Deliveries } from '../invariants/deliveries.ts';
import { ConsumerProcesses } from './consumer-processes.ts';
import { patternsOf, readerClients } from './reader-client.ts';
import type { ReaderWorkload, WorkloadContext } from './workload.ts';

export function mirrorWorkload(context: WorkloadContext, partition?: string): ReaderWorkload {
  const { world, scenario } = context.cluster;
  const reader = partition === undefined ? 'pattern consumer' : 'mirror consumer';
  const partitions = partition === undefined ? scenario.partitions : [partition];
  const random = world.randomOf(reader);
  const deliveries = new Deliveries(reader, context);
  const { onBegin, onGap, onLost } = deliveries;
  const workers = new ConsumerProcesses(world, 'I21');
  let connect: (() => Client) | undefined;

  const handle: ConsumeHandler<{ readonly version: string }> = (records, batch) => {
    onBegin();
    for (const { version } of records) deliveries.add(batch.partition, version);
    return world.scheduler.sleep(random.of([0, 5, 5, 100]));
  };

  async function restart(number: number): Promise<void> {
    connect ??= await readerClients(context, 'consumer1');
    if (connect === undefined) return;
    workers.stop(number, workers.started.has(number) && random.chance(0.3));
    const client = connect();
    workers.start(number, client, (given) => {
      const options = { ...given, batchRecordsMax: random.of([3, 1000]), onCaughtUp: onBegin, onGap, onLost };
      const consuming =
        partition === undefined
          ? client.consume(patternsOf(partitions), 'mirror', handle, {
              ...options,
              codec: textCodec,
              concurrency: random.between(1, 3),
              onActive: onBegin,
            })
          : client.partition(partition, { codec: textCodec }).consume('copy', handle, options);
      return consuming.finally(client.close);
    });
  }

  async function check(invariant: string, timeoutMs?: number): Promise<boolean> {
    const isComplete = await world.eventually(invariant, () => deliveries.missing(partitions), timeoutMs);
    deliveries.checkOrder(partitions);
    return isComplete;
  }

  return {
    check,
    async step() {
      await restart(random.between(1, 2));
      await world.scheduler.sleep(random.below(2500));
    },
    async read() {
      if (workers.started.size === 0) await restart(1);
      if (workers.started.size === 0) return false;
      await check('I21');
      return true;
    },
    close: async () => void workers.stopAll(),
  };
}
