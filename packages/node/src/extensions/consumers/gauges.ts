/** Gauges of the consumers. Only the node that coordinates them exports these, so each consumer has one series. */

import { cursorPages, LIMITS } from '@mendlog/core';
import { CONSUMERS_PARTITION } from '@mendlog/core/extensions';
import type { Runtime } from '@mendlog/transport/runtime';
import { endsWithin } from '@mendlog/transport/timed-waits';
import type { Metric } from '../../api/metrics/metric-text.ts';
import { LOCAL_CALLER } from '../../protocol/request-caller.ts';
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
/** A listing that took longer than a scrape waits is reused this many times as long, up to REST_MS_MAX. */
const REST_FACTOR = 5;
const REST_MS_MAX = 120_000;

interface GaugeSources extends HeadSources {
  readonly runtime: Runtime;
  readonly registry: ConsumerRegistry;
}

export function consumerGauges(sources: GaugeSources): Metric[] {
  const { runtime, store, peers, placement, registry } = sources;
  let latest: readonly ConsumerState[] = [];
  let listing: Promise<void> | undefined;
  let restsUntilMs = 0;
  const update = async (): Promise<void> => {
    const beganMs = runtime.now();
    // A scrape must not fail, for example without a quorum.
    latest = await allConsumers(registry).catch(() => []);
    const tookMs = runtime.now() - beganMs;
    if (tookMs > SCRAPE_MS_MAX) restsUntilMs = runtime.now() + Math.min(REST_FACTOR * tookMs, REST_MS_MAX);
    listing = undefined;
  };
  /** Resolves to a complete listing: the one before, if a new one takes too long. */
  const listed = async (): Promise<readonly ConsumerState[]> => {
    const coordinator = peers.fitness.coordinatorAmong(placement.replicaSet(CONSUMERS_PARTITION));
    if (coordinator !== peers.self || store.head(CONSUMERS_PARTITION) === 0) latest = [];
    else if (runtime.now() >= restsUntilMs) {
      listing ??= update();
      await endsWithin(runtime, SCRAPE_MS_MAX, listing);
    }
    return latest;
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

async function allConsumers(registry: ConsumerRegistry): Promise<ConsumerState[]> {
  const all: ConsumerState[] = [];
  const patterns = await registry.stored.patterns('');
  const pages = cursorPages((after) =>
    registry.list({ prefix: '', after, limit: 1000 }, patterns, LOCAL_CALLER),
  );
  // A pattern has a position in each of its partitions, however many those are.
  for await (const { consumers } of pages)
    all.push(...consumers.filter(({ lag }) => all.length < LIMITS.consumersMax || lag !== 0));
  return all;
}
