/** Gauges of the consumers. Only the node that coordinates them exports these, so each consumer has one series. */

import { Gauge, type Registry } from 'prom-client';
import type { ConsumerState } from '../../protocol/consumer-messages.js';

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
