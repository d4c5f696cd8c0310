/**
 * Handlers for consumer calls. They run on the coordinator of the internal consumers partition, which holds the
 * consumers' leases.
 */

import type { Handlers } from '../../protocol/handler-types.ts';
import { consumerId } from './consumer-store.ts';
import type { consumers, leases } from './procedures.ts';
import type { ConsumerRegistry } from './serve-leases-and-commits.ts';

export interface ConsumerHandlers {
  readonly consumers: Handlers<typeof consumers>;
  readonly leases: Handlers<typeof leases>;
}

export function consumersOnNode(registry: ConsumerRegistry): ConsumerHandlers {
  return {
    consumers: {
      list({ partitionId, cursor: after, limit }, caller) {
        const prefix = partitionId === undefined ? '' : consumerId(partitionId, '');
        return registry.list({ prefix, after, limit }, caller);
      },
      reset: ({ to, ...named }, caller) => registry.reset(named, to, caller),
      restrict: (input, caller) => registry.restrict(input, input.tokens, caller).then(() => input),
      remove: (named, caller) => registry.remove(named, caller).then(() => named),
    },
    leases: {
      keep: ({ leases: held }, caller) => registry.polls.keep(held, caller),
      watch: ({ leases: wanted }, caller) => registry.polls.watch(wanted, caller),
      async renew(renewal, caller) {
        const progress = await registry.renew(renewal, caller);
        if (progress === undefined) return {};
        const { generation, cursor, position, startsAfter, sinceMs } = progress;
        const ignoresLowWater =
          renewal.generation === undefined && (await registry.ignoresLowWater(renewal, progress, caller));
        const droppedTo = registry.polls.droppedTo(renewal.partitionId);
        const lease = { generation, cursor, position, startsAfter, ignoresLowWater, droppedTo };
        return { lease: sinceMs === undefined ? lease : { ...lease, sinceMs } };
      },
    },
  };
}
