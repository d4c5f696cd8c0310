/** Serves the peer calls for erasing and wiping. */
import { eraseRecords, victimsHere } from '../../logs/erasure/erase-records.js';
import { wipeStateOf } from '../../logs/erasure/wipe-cluster.js';
import type { Handlers } from '../../protocol/handler-types.js';
import type { erasureCalls } from '../../protocol/peer-calls/erasure-calls.js';
import type { Replica } from '../replica-lifecycle.js';
import type { NodeReports } from './status-handlers.js';

export function erasureHandlers(replica: Replica & NodeReports): Handlers<typeof erasureCalls> {
  return {
    erase: (request, caller) => eraseRecords(replica, request, caller),
    victims: ({ partition, versions }) => victimsHere(replica, partition, versions),
    wipeState: () => wipeStateOf(replica),
    wipe: ({ id }) => replica.wipes.advance(id),
  };
}
