/** The handlers of the replica's calls for clients, on a node. */

import type { Replica } from '../../replica/replica-lifecycle.ts';
import type { ClusterAccess } from '../access/open-or-token-access.ts';
import { batchHandlers } from './batches/handlers.ts';
import { type ClusterSources, clusterOnNode } from './cluster/handlers.ts';
import type { ReplicaHandlers } from './handler-table.ts';
import { healingOnNode } from './healing/handlers.ts';
import { hintsOnNode } from './hints/handlers.ts';
import { clusterJobs } from './jobs/cluster-jobs.ts';
import { jobsOnNode } from './jobs/handlers.ts';
import { membershipHandlers } from './membership/handlers.ts';
import { merkleOnNode } from './merkle/handlers.ts';
import { partitionsOnNode } from './partitions/handlers.ts';
import { processHandlers } from './processes/handlers.ts';
import { relayHandlers } from './relay/handlers.ts';
import type { ReplicaCalls } from './replica-calls.ts';
import { tokenHandlers } from './tokens/handlers.ts';
import { transferOnNode } from './transfer/handlers.ts';
import { verificationOnNode } from './verification/handlers.ts';

export interface NodeState extends ClusterSources {
  readonly hasSecret: boolean;
  readonly access: ClusterAccess;
}

/** Returns all handlers but those of `records`, to which an extension adds. */
export function replicaOnNode(
  replica: Replica<ReplicaCalls>,
  state: NodeState,
): Omit<ReplicaHandlers, 'records'> {
  const { runtime, peers, records, membershipAdmin } = replica;
  const addressed = { batches: batchHandlers(records), partitions: partitionsOnNode(replica) };
  return {
    ...addressed,
    relay: relayHandlers(peers, addressed.partitions),
    cluster: clusterOnNode(replica, state),
    membership: membershipHandlers({ peers, membershipAdmin, hasSecret: state.hasSecret }),
    proof: verificationOnNode(replica),
    merkle: merkleOnNode(replica),
    hints: hintsOnNode(replica),
    jobs: clusterJobs(runtime, peers, replica),
    antiEntropy: jobsOnNode(replica),
    healing: healingOnNode(replica),
    tokens: tokenHandlers(replica, state.access),
    transfer: transferOnNode(replica),
    processes: processHandlers(),
  };
}
