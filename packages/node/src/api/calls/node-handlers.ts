/** The handlers of the replica's calls for clients, on a node. */

import { partitionUpdates } from '../../replica/partition-updates.js';
import type { NodeReports } from '../../replica/peer-handlers/status-handlers.js';
import type { Replica } from '../../replica/replica-lifecycle.js';
import { currentHead } from '../../replica/tails/tails.js';
import type { ClusterAccess } from '../access/access-mode.js';
import { batchHandlers } from './batches/handlers.js';
import type { ClusterSources } from './cluster/handlers.js';
import { clusterOnNode } from './cluster/handlers.js';
import type { ReplicaHandlers } from './handler-table.js';
import { healingOnNode } from './healing/handlers.js';
import { hintsOnNode } from './hints/handlers.js';
import { clusterJobs } from './jobs/cluster-jobs.js';
import { jobsOnNode } from './jobs/handlers.js';
import { membershipHandlers } from './membership/handlers.js';
import { merkleOnNode } from './merkle/handlers.js';
import { partitionsOnNode } from './partitions/handlers.js';
import { processHandlers } from './processes/handlers.js';
import { proofOnNode } from './proof/handlers.js';
import { relayHandlers } from './relay/handlers.js';
import type { RelayedTails } from './relay/relayed-tails.js';
import type { ReplicaCalls } from './replica-calls.js';
import { tokenHandlers } from './tokens/handlers.js';
import { transferOnNode } from './transfer/handlers.js';

export interface NodeState extends NodeReports, Pick<ClusterSources, 'metrics' | 'partitionSizes'> {
  readonly relayedTails: RelayedTails;
  readonly hasSecret: boolean;
  readonly access: ClusterAccess;
}

/** Returns all handlers but those of `records`, to which an extension adds. */
export function replicaOnNode(
  replica: Replica<ReplicaCalls>,
  { metrics, totals, activity, hasSecret, access, partitionSizes, relayedTails }: NodeState,
): Omit<ReplicaHandlers, 'records'> {
  const { runtime, kernel, secret, store, peers, placement, clocks, records, membershipAdmin } = replica;
  const addressed = { batches: batchHandlers(records), partitions: partitionsOnNode(replica) };
  return {
    ...addressed,
    relay: relayHandlers(peers, relayedTails, {
      ...addressed,
      headOf: (partition) => currentHead(replica, partition),
    }),
    cluster: clusterOnNode({
      runtime,
      store,
      kernel,
      secret,
      peers,
      placement,
      clocks,
      metrics,
      partitionSizes,
      ownTotals: totals,
      ownActivity: activity,
      ownChanges: (after) => partitionUpdates(replica, after),
    }),
    membership: membershipHandlers({ peers, membershipAdmin, hasSecret }),
    proof: proofOnNode(replica),
    merkle: merkleOnNode(replica),
    hints: hintsOnNode(replica),
    jobs: clusterJobs(runtime, peers, replica),
    antiEntropy: jobsOnNode(replica),
    healing: healingOnNode(replica),
    tokens: tokenHandlers(replica, access),
    transfer: transferOnNode(replica),
    processes: processHandlers(),
  };
}
