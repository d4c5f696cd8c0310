/** Gauges of the consumers. Only the node that coordinates them exports these, so each consumer has one series. */

import { cursorPages, LIMITS } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Metric } from '../../api/metrics/metric-text.ts';
import { RequestCaller } from '../../protocol/request-caller.ts';
import type { ConsumerState } from './messages.ts';
import type { HeadSources } from './partition-heads.ts';
import type { ConsumerRegistry } from './serve-leases-and-commits.ts';

const GAUGES: readonly (readonly [string, string, (consumer: ConsumerState) => number | undefined])[] = [
  ['mendlog_consumer_lag_records', 'Records that a consumer has yet to handle, at most', ({ lag }) => lag],
  [
    'mendlog_consumer_position',
    'The highest counter that a consumer has handled',
    ({ position }) => position,
  ],
  ['mendlog_consumer_active', '1 while a process is consuming', ({ isActive }) => Number(isActive)],
];

const SCRAPE_MS_MAX = 2000;

interface GaugeSources extends HeadSources {
  readonly runtime: Runtime;
  readonly registry: ConsumerRegistry;
}

export function consumerGauges(sources: GaugeSources): Metric[] {
  // The gauges of one scrape share a listing.
  let listing: Promise<readonly ConsumerState[]> | undefined;
  const listed = () => {
    listing ??= coordinatedConsumers(sources).finally(() => {
      listing = undefined;
    });
    return listing;
  };
  return GAUGES.map(([name, help, sampleOf]) => ({
    name,
    help,
    type: 'gauge',
    samples: async () =>
      (await listed()).flatMap((consumer) => {
        const value = sampleOf(consumer);
        return value === undefined
          ? []
          : { labels: { partition: consumer.partitionId, consumer: consumer.name }, value };
      }),
  }));
}

/**
 * Lists all consumers, or none if another node coordinates them. If a read fails, for example without a quorum, it
 * returns those listed so far, because a scrape must not fail.
 */
async function coordinatedConsumers(sources: GaugeSources): Promise<ConsumerState[]> {
  const { runtime, store, peers, placement, registry } = sources;
  const all: ConsumerState[] = [];
  const coordinator = peers.fitness.coordinatorAmong(placement.replicaSet(CONSUMERS_PARTITION));
  if (coordinator !== peers.self || store.head(CONSUMERS_PARTITION) === 0) return all;
  const caller = new RequestCaller(undefined, runtime.now() + SCRAPE_MS_MAX, { clock: runtime });
  const pages = cursorPages((after) =>
    registry
      .list({ prefix: '', after, limit: 1000 }, caller)
      .catch(() => ({ consumers: [], next: undefined })),
  );
  // A pattern has a position in each of its partitions, however many those are.
  for await (const { consumers } of pages)
    all.push(...consumers.filter(({ lag }) => all.length < LIMITS.consumersMax || lag !== 0));
  return all;
}
