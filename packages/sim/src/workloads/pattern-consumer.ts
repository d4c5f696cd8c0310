/**
 * Two workers that consume all partitions of a run by patterns, and stop and crash at random. They get every record or
 * are told of its removal (I21), in order (I44).
 */
import { type Client, type ConsumePatternOptions, textCodec } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { toMendlogError } from '@mendlog/core';
import { Deliveries } from '../invariants/deliveries.ts';
import { patternsOf, readerClients } from './reader-client.ts';
import type { Workload, WorkloadContext } from './workload.ts';

export function patternConsumerWorkload(context: WorkloadContext): Workload {
  const { world, scenario } = context.cluster;
  const random = world.randomOf('pattern consumer');
  const deliveries = new Deliveries('pattern consumer', context);
  const { onBegin, onGap, onLost } = deliveries;
  const workers = new Map<number, { readonly client: Client; readonly stop: AbortController }>();
  let connect: (() => Client) | undefined;

  async function restart(number: number): Promise<void> {
    connect ??= await readerClients(context, 'consumer1');
    if (connect === undefined) return;
    const before = workers.get(number);
    // A client that is disconnected first can neither commit nor release, like a process that has crashed.
    if (before !== undefined && random.chance(0.3)) poolOf(before.client).close();
    before?.stop.abort();
    const [client, stop] = [connect(), new AbortController()];
    workers.set(number, { client, stop });
    const options: ConsumePatternOptions<string> = {
      codec: textCodec,
      concurrency: random.between(1, 3),
      batchRecordsMax: random.of([3, 1000]),
      signal: stop.signal,
      onActive: onBegin,
      onCaughtUp: onBegin,
      onGap,
      onLost,
      onError() {},
    };
    void client
      .consume(
        patternsOf(scenario.partitions),
        'mirror',
        (records, { partition }) => {
          for (const { version } of records) deliveries.add(partition, version);
          return world.scheduler.sleep(random.of([0, 5, 5, 100]));
        },
        options,
      )
      .catch((thrown: unknown) => {
        if (!stop.signal.aborted) world.violated('I21', `a worker ends: ${toMendlogError(thrown).message}`);
      })
      .finally(() => client.close());
  }

  return {
    async step() {
      await restart(random.between(1, 2));
      await world.scheduler.sleep(random.below(2500));
    },
    async read() {
      if (workers.size === 0) await restart(1);
      if (workers.size === 0) return false;
      await world.eventually('I21', () => deliveries.missing(scenario.partitions));
      deliveries.checkOrder(scenario.partitions);
      return true;
    },
    async close() {
      for (const { stop } of workers.values()) stop.abort();
    },
  };
}
