/** Consumers: named readers whose position the cluster stores, and of which one process at a time is running. */

import type { Metric } from '../../api/metrics/metric-text.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { HostWith } from '../../replica/extension-host.ts';
import { ConsumerCensus } from './consumer-census.ts';
import { consumerId } from './consumer-store.ts';
import { consumerGauges } from './gauges.ts';
import { ConsumerLimit } from './hold-back-retention.ts';
import { reportImports } from './import-notices.ts';
import type { consumerCalls } from './peer-calls.ts';
import type { consumers, consuming } from './procedures.ts';
import { writtenNames } from './selected-partitions.ts';
import { ConsumerRegistry, type ConsumerRegistryOptions } from './serve-leases-and-commits.ts';

export interface Consumers {
  readonly registry: ConsumerRegistry;
  /** How far retention may trim a partition that waits for a consumer. */
  readonly limit: ConsumerLimit;
  readonly census: Pick<ConsumerCensus, 'latest' | 'forScrape'>;
  /** They run on the coordinator of the internal consumers partition, which holds the leases. */
  readonly handlers: {
    readonly consumers: Handlers<typeof consumers>;
    readonly consuming: Handlers<typeof consuming>;
  };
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
  host.hooks.closeOnStop(reportImports({ ...host, stored }));
  const census = new ConsumerCensus({ ...host, registry });
  host.hooks.closeOnStop(census);
  return {
    registry,
    limit,
    census,
    handlers: {
      consumers: {
        async list({ partitionId, cursor: after, limit }, caller) {
          const prefix = partitionId === undefined ? '' : consumerId(partitionId, '');
          return await registry.list({ prefix, after, limit }, await stored.patterns('', caller), caller);
        },
        reset: ({ to, ...named }, caller) => registry.reset(named, to, caller),
        restrict: (input, caller) => registry.restrict(input, input.tokens, caller).then(() => input),
        remove: (named, caller) => registry.remove(named, caller).then(() => named),
      },
      consuming: {
        take: (request, caller) => registry.patterns.take(request, caller),
        commit: (request, caller) => registry.patterns.commit(request, caller),
        keep: ({ leases: held }, caller) => registry.polls.keep(held, caller),
        watch: ({ leases: wanted }, caller) => registry.polls.watch(wanted, caller),
        renew: async (renewal, caller) => ({ lease: await registry.renew(renewal, caller) }),
      },
    },
    peerHandlers: {
      handledTo: (request, caller) => limit.handledHere(request, caller),
      writtenNames: (request) => writtenNames(host, request),
      leaseVote: (request) => registry.election.vote(request),
    },
    gauges: consumerGauges({ ...host, registry }),
  };
}
