/** Serves the peer calls for what the whole cluster shares: its members, the catalog of partitions, and tokens. */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { arrivalsOf, plannedCopiesFrom, trimmedKeysOf } from '../../cluster/moves/move-sources.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { catalogCalls } from '../../protocol/peer-calls/catalog-calls.ts';
import type { membershipCalls } from '../../protocol/peer-calls/membership-calls.ts';
import type { tokenCalls } from '../../protocol/peer-calls/token-calls.ts';
import type { Replica } from '../replica-lifecycle.ts';

export function membershipHandlers(replica: Replica): Handlers<typeof membershipCalls> {
  const { self: nodeId, store, view, recovery, storedMembership } = replica;
  /**
   * Rethrows an error with this node's ID in its message, because the status of a membership change would otherwise
   * attribute it to the calling node.
   */
  const withNodeId = (cause: unknown): never => {
    const { code, message, details } = toMendlogError(cause);
    throw new MendlogError(code, `on ${nodeId}, ${message}`, { details, cause });
  };
  return {
    announce: replica.onAnnounced,
    report: replica.ownReport,
    transfers: (move) => plannedCopiesFrom(replica, view.current, move),
    ballot({ epoch = 0, ballot, value }) {
      replica.watchMoves();
      return storedMembership.respond(epoch, ballot, value);
    },
    async barrier() {
      await storedMembership.barrier().catch(withNodeId);
      if (recovery.isInSync) return store.storeId;
      throw new MendlogError('NO_VOTE', `${nodeId} is still recovering`);
    },
    arrivals: ({ partition, after }) => arrivalsOf(store, partition, after),
    trimmedKeys: async ({ trims }) => ({ keys: await trimmedKeysOf(store, trims).catch(withNodeId) }),
  };
}

/** Serves the peer calls for the catalog of partitions. */
export function catalogHandlers({
  store,
  catalog,
  changes,
  storedMembership,
}: Replica): Handlers<typeof catalogCalls> {
  return {
    compareCatalog: ({ rows }) => catalog.compare(rows),
    catalog: ({ after, limit }) => ({
      entries: [...catalog.entries({ after }).take(limit)],
      forgottenTo: catalog.forgottenTo,
    }),
    async ballots({ after, limit }) {
      const [ballots, epochs] = await Promise.all([catalog.ballots(after, limit), storedMembership.shared()]);
      return epochs === undefined ? ballots : { ...ballots, epochs };
    },
    mergeCatalog: (request) => catalog.answer(request),
    changeCatalog: ({ requests }) =>
      Promise.all(
        requests.map((request) =>
          catalog.answer(request).catch((thrown: unknown) => ({ error: toMendlogError(thrown).toShape() })),
        ),
      ),
    fenceAll: ({ fences }) =>
      Promise.all(
        fences.map(({ partition, counter }) =>
          catalog.writes.fence(partition, counter, store.purgedTo(partition)).catch(() => false),
        ),
      ),
    partition: ({ partition }) => changes.details(partition),
    changePartition: (change) => changes.execute(change),
  };
}

/** Serves the peer calls for access tokens. */
export function tokenHandlers({ tokens, tokenSync }: Replica): Handlers<typeof tokenCalls> {
  return {
    tokenSummary: ({ unless }) => ({
      digest: tokens.digest,
      summary: unless === tokens.digest ? undefined : tokens.summary,
      isComplete: tokenSync.isComplete,
    }),
    tokenPage: ({ ids }) => tokens.page(ids),
    learnTokens: ({ tokens: received }) => tokens.learn(received),
  };
}
