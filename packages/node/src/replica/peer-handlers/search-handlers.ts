/** Serves the peer calls for search. */

import { LIMITS, toMendlogError } from '@mendlog/core';
import { type Outline, type OutlineRequest, outlineOf } from '@mendlog/query';
import { localNames } from '../../logs/search/local-names.js';
import type { Handlers } from '../../protocol/handler-types.js';
import type { OutlineOutcome, searchCalls } from '../../protocol/peer-calls/search-calls.js';
import type { Replica } from '../replica-lifecycle.js';

export function searchHandlers({
  store,
  recovery,
  catalog,
  replicaFilter,
}: Replica): Handlers<typeof searchCalls> {
  const outline = (request: OutlineRequest & { readonly replicas: number }): Outline => {
    recovery.expectInSync(request.partition, request.replicas);
    return {
      ...outlineOf(store, request),
      ...(request.wantsEntry && { entry: catalog.entry(request.partition) }),
    };
  };
  return {
    names: ({ wildcards }) => localNames({ store, catalog, recovery }, wildcards),
    outlines({ requests }) {
      const outcomes: OutlineOutcome[] = [];
      let bytes = 0;
      for (const request of requests) {
        try {
          const outcome = outline(request);
          outcomes.push(outcome);
          bytes += outcome.rows.length;
        } catch (thrown) {
          outcomes.push({ error: toMendlogError(thrown).toShape() });
        }
        if (bytes >= LIMITS.searchOutlineBytesMax) break;
      }
      return outcomes;
    },
    filterParts: (request, caller) => replicaFilter.filterForPeer(request, caller),
  };
}
