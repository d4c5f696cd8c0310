/**
 * Two workers that consume one partition, or all those of a run by patterns, and stop and crash at random. They get every
 * record or are told of its removal (I21), in order (I44).
 */
import { type Client, type ConsumeHandler, textCodec } from '@mendlog/client';
import { poolOf } from '@mendlog/client/internal';
import { toMendlogError } from '@mendlog/core';
import { Deliveries } from '../invariants/deliveries.ts';
import { patternsOf, readerClients } from './reader-client.ts';
import type { ReaderWorkload, WorkloadContext } from './workload.ts';

export function mirrorWorkload(context: WorkloadContext, partition?: string): ReaderWorkload {
  const { world, scenario } = context.cluster;
  const reader = partition === undefined ? 'pattern consumer' : 'mirror consumer';
  const partitions = partition === undefined ? scenario.partitions : [partition];
  const random = world.randomOf(reader);
  const deliveries = new Deliveries(reader, context);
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
    const options = {
      batchRecordsMax: random.of([3, 1000]),
      signal: stop.signal,
      onCaughtUp: onBegin,
      onGap,
      onLost,
      onError(): void {},
    };
    const handle: ConsumeHandler<{ readonly version: string }> = (records, batch) => {
      onBegin();
      for (const { version } of records) deliveries.add(batch.partition, version);
      return world.scheduler.sleep(random.of([0, 5, 5, 100]));
    };
    const consuming =
      partition === undefined
        ? client.consume(patternsOf(partitions), 'mirror', handle, {
            ...options,
            codec: textCodec,
            concurrency: random.between(1, 3),
            onActive: onBegin,
          })
        : client.partition(partition, { codec: textCodec }).consume('copy', handle, options);
    void consuming
      .catch((thrown: unknown) => {
        if (!stop.signal.aborted) world.violated('I21', `a worker ends: ${toMendlogError(thrown).message}`);
      })
      .finally(() => client.close());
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
      if (workers.size === 0) await restart(1);
      if (workers.size === 0) return false;
      await check('I21');
      return true;
    },
    async close() {
      for (const { stop } of workers.values()) stop.abort();
    },
  };
}
