/** Handles RPCs from peers: serves them from the local store, and coordinates the requests they forward. */

import { handlersInEpoch } from '../../peers/epoch-calls.js';
import type { Handlers } from '../../protocol/handler-types.js';
import type { peer } from '../../protocol/peer-procedures.js';
import { observedHandlers } from '../observed-calls.js';
import type { Replica } from '../replica-lifecycle.js';
import { catalogHandlers } from './catalog-handlers.js';
import { erasureHandlers } from './erasure-handlers.js';
import { historyHandlers } from './history-handlers.js';
import { jobHandlers } from './job-handlers.js';
import { membershipHandlers } from './membership-handlers.js';
import { readHandlers } from './read-handlers.js';
import { repairHandlers } from './repair-handlers.js';
import { retentionHandlers } from './retention-handlers.js';
import { searchHandlers } from './search-handlers.js';
import { type NodeReports, statusHandlers } from './status-handlers.js';
import { tokenHandlers } from './token-handlers.js';
import { writeHandlers } from './write-handlers.js';

export function peerHandlers(replica: Replica & NodeReports): Handlers<typeof peer> {
  const handlers: Handlers<typeof peer> = {
    ...statusHandlers(replica),
    ...writeHandlers(replica),
    ...readHandlers(replica),
    ...searchHandlers(replica),
    ...retentionHandlers(replica),
    ...repairHandlers(replica),
    ...historyHandlers(replica),
    ...catalogHandlers(replica),
    ...tokenHandlers(replica),
    ...jobHandlers(replica),
    ...erasureHandlers(replica),
    ...membershipHandlers(replica),
  };
  return handlersInEpoch(observedHandlers(handlers, replica.transfers.intake.pacer), replica.view);
}
