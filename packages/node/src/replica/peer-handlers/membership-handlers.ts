/** Serves the peer calls for membership changes, and the moves that follow them. */

import { MendlogError, toMendlogError } from '@mendlog/core';
import { arrivalsOf, plannedCopiesFrom, trimmedKeysOf } from '../../cluster/moves/move-sources.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { membershipCalls } from '../../protocol/peer-calls/membership-calls.ts';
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
      if (recovery.greeting.votes) return store.storeId;
      throw new MendlogError('NO_VOTE', `${nodeId} is still recovering`);
    },
    arrivals: ({ partition, after }) => arrivalsOf(store, partition, after),
    trimmedKeys: async ({ trims }) => ({ keys: await trimmedKeysOf(store, trims).catch(withNodeId) }),
  };
}
