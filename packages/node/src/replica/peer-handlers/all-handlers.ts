/** Handles RPCs from peers: serves them from the local store, and coordinates the requests they forward. */

import { handlersInEpoch } from '../../peers/epoch-calls.js';
import type { Handlers } from '../../protocol/handler-types.js';
import type { peer } from '../../protocol/peer-procedures.js';
import { observedHandlers } from '../observed-calls.js';
import type { Replica } from '../replica-lifecycle.js';
import { catalogHandlers } from './catalog-handlers.js';
import { historyHandlers } from './history-handlers.js';
import { jobHandlers } from './job-handlers.js';
import { membershipHandlers } from './membership-handlers.js';
import { readHandlers } from './read-handlers.js';
import { repairHandlers } from './repair-handlers.js';
import { type NodeReports, statusHandlers } from './status-handlers.js';
import { tokenHandlers } from './token-handlers.js';
import { writeHandlers } from './write-handlers.js';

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
  const observed = observedHandlers(handlers, replica.copier.intake.pacer);
  return handlersInEpoch({ ...observed, ...ofExtensions }, replica.view, replica.extensionCalls);
}
