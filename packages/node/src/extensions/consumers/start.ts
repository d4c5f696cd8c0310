/** Consumers: named readers whose position the cluster stores, and of which one process at a time is running. */

import type { Metric } from '../../api/metrics/metric-text.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { HostWith } from '../../replica/extension-host.ts';
import { ConsumerCensus } from './consumer-census.ts';
import { consumerGauges } from './gauges.ts';
import { type ConsumerHandlers, consumersOnNode } from './handlers.ts';
import { ConsumerLimit } from './hold-back-retention.ts';
import { ImportNotices } from './import-notices.ts';
import type { consumerCalls } from './peer-calls.ts';
import { ConsumerRegistry, type ConsumerRegistryOptions } from './serve-leases-and-commits.ts';

export interface Consumers {
  readonly registry: ConsumerRegistry;
  /** How far retention may trim a partition that waits for a consumer. */
  readonly limit: ConsumerLimit;
  readonly census: Pick<ConsumerCensus, 'latest' | 'forScrape'>;
  readonly handlers: ConsumerHandlers;
  readonly peerHandlers: Handlers<typeof consumerCalls>;
  readonly gauges: readonly Metric[];
}

export function startConsumers(
  host: HostWith<typeof consumerCalls>,
  drops: ConsumerRegistryOptions['drops'],
): Consumers {
  const registry = new ConsumerRegistry({ ...host, drops });
  host.hooks.closeOnStop(registry.patterns);
  const { stored } = registry;
  const limit = new ConsumerLimit({ ...host, stored });
  host.hooks.limitPurges((partition, counters) => limit.handledByAllTo(partition, counters));
  host.hooks.closeOnStop(new ImportNotices({ ...host, stored }));
  const census = new ConsumerCensus({ ...host, registry });
  host.hooks.closeOnStop(census);
  return {
    registry,
    limit,
    census,
    handlers: consumersOnNode(registry),
    peerHandlers: {
      handledTo: (request, caller) => limit.handledHere(request, caller),
      leaseVote: (request) => registry.election.vote(request),
    },
    gauges: consumerGauges({ ...host, registry }),
  };
}
