/** Serves the peer calls for search. */

import { outlineOf } from '@mendlog/query';
import type { Handlers } from '../../protocol/handler-types.js';
import type { searchCalls } from '../../protocol/peer-calls/search-calls.js';
import type { Replica } from '../replica-lifecycle.js';

export function searchHandlers({
  store,
  recovery,
  catalog,
  replicaFilter,
}: Replica): Handlers<typeof searchCalls> {
  return {
    outline({ replicas, ...request }) {
      recovery.expectInSync(request.partition, replicas);
      return {
        ...outlineOf(store, request),
        ...(request.wantsEntry && { entry: catalog.entry(request.partition) }),
      };
    },
    filter: (request, caller) => replicaFilter.filterForPeer(request, caller),
    evaluate: (request, caller) => replicaFilter.filterForPeer(request, caller),
  };
}
