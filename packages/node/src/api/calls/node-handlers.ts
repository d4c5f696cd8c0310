/** The handlers of all calls that a node serves. */

import { currentHead } from '../../logs/tails/tails.js';
import type { NodeHistory, NodeTotals } from '../../protocol/node-status.js';
import { partitionUpdates } from '../../replica/partition-updates.js';
import { peerHandlers } from '../../replica/peer-handlers/all-handlers.js';
import type { Replica } from '../../replica/replica-lifecycle.js';
import type { AccessMode } from '../access/authentication.js';
import type { Metrics } from '../metrics/metrics.js';
import type { NodeCalls } from './all-calls.js';
import { batchHandlers } from './batches/handlers.js';
import { clusterOnNode } from './cluster/handlers.js';
import { consumersOnNode } from './consumers/handlers.js';
import { erasureOnNode } from './erasure/handlers.js';
import { routedOnNode } from './forwarding.js';
import type { NodeHandlers } from './handler-table.js';
import { healingOnNode } from './healing/handlers.js';
import { hintsOnNode } from './hints/handlers.js';
import { clusterJobs } from './jobs/cluster-jobs.js';
import { jobsOnNode } from './jobs/handlers.js';
import { membershipHandlers } from './membership/handlers.js';
import { merkleOnNode } from './merkle/handlers.js';
import { partitionsOnNode } from './partitions/handlers.js';
import { processHandlers } from './processes/handlers.js';
import { proofOnNode } from './proof/handlers.js';
import { recordHandlers } from './records/handlers.js';
import { relayHandlers } from './relay/handlers.js';
import { retentionOnNode } from './retention/handlers.js';
import { searchOnNode } from './search/node-handlers.js';
import { tokenHandlers } from './tokens/handlers.js';
import { transferOnNode } from './transfer/handlers.js';

interface NodeState {
  readonly metrics: Metrics;
  readonly totals: () => NodeTotals;
  readonly history: () => NodeHistory;
  readonly hasSecret: boolean;
  readonly access: AccessMode;
}

export function nodeHandlers(
  replica: Replica<NodeCalls>,
  { metrics, totals, history, hasSecret, access }: NodeState,
): NodeHandlers {
  const { runtime, records, peers } = replica;
  const addressed = { batches: batchHandlers(records), partitions: partitionsOnNode(replica) };
  return routedOnNode(replica, {
    records: recordHandlers(runtime, records),
    ...addressed,
    relay: relayHandlers(peers, { ...addressed, headOf: (partition) => currentHead(replica, partition) }),
    search: searchOnNode(replica),
    retention: retentionOnNode(replica),
    ...consumersOnNode(replica),
    cluster: clusterOnNode({
      ...replica,
      metrics,
      ownTotals: totals,
      ownHistory: history,
      ownChanges: (after) => partitionUpdates(replica, after),
    }),
    membership: membershipHandlers({ ...replica, hasSecret }),
    erasure: erasureOnNode(replica, totals),
    proof: proofOnNode(replica),
    merkle: merkleOnNode(replica),
    hints: hintsOnNode(replica),
    jobs: clusterJobs(runtime, peers, replica),
    antiEntropy: jobsOnNode(replica),
    healing: healingOnNode(replica),
    tokens: tokenHandlers(replica, access),
    transfer: transferOnNode(replica),
    processes: processHandlers(),
    peer: peerHandlers({ ...replica, totals, history }),
  });
}
