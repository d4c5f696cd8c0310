/** Handles RPCs from peers: serves them from the local store, and coordinates the requests they forward. */

import { handlersInEpoch } from '../../peers/epoch-calls.ts';
import type { Handlers } from '../../protocol/handler-types.ts';
import type { peer } from '../../protocol/peer-procedures.ts';
import type { Replica } from '../replica-lifecycle.ts';
import { catalogHandlers, membershipHandlers, tokenHandlers } from './cluster-handlers.ts';
import { historyHandlers } from './history-handlers.ts';
import { readHandlers } from './read-handlers.ts';
import { jobHandlers, repairHandlers } from './repair-handlers.ts';
import { type NodeReports, statusHandlers } from './status-handlers.ts';
import { writeHandlers } from './write-handlers.ts';

/** Returns the replica's peer handlers, together with those of the extensions. */
export function peerHandlers<More extends object>(
  replica: Replica,
  reports: NodeReports,
  ofExtensions: More,
): Handlers<typeof peer> & More {
  const handlers: Handlers<typeof peer> = {
    ...statusHandlers(replica, reports),
    ...writeHandlers(replica),
    ...readHandlers(replica),
    ...repairHandlers(replica),
    ...historyHandlers(replica),
    ...catalogHandlers(replica),
    ...tokenHandlers(replica),
    ...jobHandlers(replica),
    ...membershipHandlers(replica),
  };
  return handlersInEpoch({ ...handlers, ...ofExtensions }, replica.view, replica.extensionCalls);
}
