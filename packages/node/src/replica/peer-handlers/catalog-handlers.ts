/** Serves the peer calls for the catalog of partitions. */

import type { Handlers } from '../../protocol/handler-types.ts';
import type { catalogCalls } from '../../protocol/peer-calls/catalog-calls.ts';
import type { Replica } from '../replica-lifecycle.ts';

export function catalogHandlers({
  catalog,
  changes,
  storedMembership,
}: Replica): Handlers<typeof catalogCalls> {
  return {
    catalog: ({ after, limit }) => ({
      entries: catalog.page(after, limit),
      forgottenTo: catalog.forgottenTo,
    }),
    async ballots({ after, limit }) {
      const [ballots, epochs] = await Promise.all([catalog.ballots(after, limit), storedMembership.shared()]);
      return epochs === undefined ? ballots : { ...ballots, epochs };
    },
    mergeCatalog: (request) => catalog.answer(request),
    partition: ({ partition }) => changes.details(partition),
    changePartition: (change) => changes.execute(change),
  };
}
