/**
 * Handlers for consumer calls. They run on the coordinator of the internal consumers partition, which holds the
 * consumers' leases.
 */

import type { Handlers } from '../../protocol/handler-types.ts';
import { consumerId } from './consumer-store.ts';
import type { consumers, consuming } from './procedures.ts';
import type { ConsumerRegistry } from './serve-leases-and-commits.ts';

export interface ConsumerHandlers {
  readonly consumers: Handlers<typeof consumers>;
  readonly consuming: Handlers<typeof consuming>;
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
    consuming: {
      take: (request, caller) => registry.patterns.take(request, caller),
      commit: (request, caller) => registry.patterns.commit(request, caller),
      keep: ({ leases: held }, caller) => registry.polls.keep(held, caller),
      watch: ({ leases: wanted }, caller) => registry.polls.watch(wanted, caller),
      renew: async (renewal, caller) => ({ lease: await registry.renew(renewal, caller) }),
    },
  };
}
