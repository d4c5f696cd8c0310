/** Gauges of the consumers. Only the node that coordinates them exports these, so each consumer has one series. */

import { CONSUMERS_PARTITION } from '@mendlog/core/logs';
import { Gauge, type Registry } from 'prom-client';
import { coordinatorAmong } from '../../peers/choose-coordinator.js';
import type { ConsumerState } from '../../protocol/consumer-messages.js';
import { RequestCaller } from '../../protocol/request-caller.js';
import type { Replica } from '../../replica/replica-lifecycle.js';

const SCRAPE_MS_MAX = 2000;

const GAUGES: readonly (readonly [string, string, (consumer: ConsumerState) => number | undefined])[] = [
  ['mendlog_consumer_lag_records', 'Records that a consumer has yet to handle, at most', ({ lag }) => lag],
  [
    'mendlog_consumer_position',
    'The highest counter that a consumer has handled',
    ({ position }) => position,
  ],
  ['mendlog_consumer_active', '1 while a process is consuming', ({ isActive }) => Number(isActive)],
];

export function registerConsumerGauges(
  registry: Registry,
  list: () => Promise<readonly ConsumerState[]>,
): void {
  // The gauges of one scrape share a listing.
  let listing: Promise<readonly ConsumerState[]> | undefined;
  const listed = () => {
    listing ??= list().finally(() => {
      listing = undefined;
    });
    return listing;
  };
  for (const [name, help, sampleOf] of GAUGES)
    new Gauge({
      name,
      help,
      labelNames: ['partition', 'consumer'],
      registers: [registry],
      collect: async function () {
        const consumers = await listed();
        this.reset();
        for (const consumer of consumers) {
          const sample = sampleOf(consumer);
          if (sample !== undefined)
            this.set({ partition: consumer.partitionId, consumer: consumer.name }, sample);
        }
      },
    });
}

/** Without a quorum, it returns what it has listed so far: a scrape must not fail. */
export async function coordinatedConsumers(replica: Replica): Promise<ConsumerState[]> {
  const { runtime, store, peers, placement, consumers } = replica;
  const all: ConsumerState[] = [];
  const coordinator = coordinatorAmong(peers, placement.replicaSet(CONSUMERS_PARTITION));
  if (coordinator !== peers.self || store.head(CONSUMERS_PARTITION) === 0) return all;
  const caller = new RequestCaller(undefined, runtime.now() + SCRAPE_MS_MAX, { clock: runtime });
  let after: string | undefined;
  do {
    const page = await consumers.list({ prefix: '', after, limit: 1000 }, caller).catch(() => undefined);
    all.push(...(page?.consumers ?? []));
    after = page?.next;
  } while (after !== undefined);
  return all;
}
