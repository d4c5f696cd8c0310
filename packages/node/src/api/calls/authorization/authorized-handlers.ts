/** Restricts the handlers to a token's grants. Cluster-level permissions are checked earlier, by admit(). */

import { allowsCluster } from '@mendlog/core/cluster';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Identity } from '../../../protocol/identity.ts';
import type { RecordService } from '../../../protocol/record-service.ts';
import { batchHandlers } from '../batches/handlers.ts';
import type { ClientCalls, ReplicaHandlers, SomeHandlers } from '../handler-table.ts';
import { authorizedHistory } from './authorized-history.ts';
import { authorizedPartitions } from './authorized-partitions.ts';
import { authorizedProof } from './authorized-proof.ts';
import { authorizedRelay } from './authorized-relay.ts';
import { whileCallerServed } from './end-with-token.ts';

/**
 * Returns a token's handlers for the replica's calls with a `custom` scope. `allowed` is the token's record service, and
 * `records` are the record handlers on it.
 */
export function replicaForToken(
  identity: Identity,
  handlers: ReplicaHandlers,
  {
    runtime,
    allowed,
    records,
  }: { runtime: Runtime; allowed: RecordService; records: ReplicaHandlers['records'] },
): SomeHandlers<ClientCalls, { scope: 'custom' }> {
  return {
    records: withWatchedTail(identity, records, runtime),
    relay: authorizedRelay(identity, handlers.relay, runtime),
    batches: batchHandlers(allowed),
    healing: { history: authorizedHistory(identity, handlers.healing.history) },
    partitions: authorizedPartitions(identity, handlers.partitions),
    proof: authorizedProof(identity, handlers.proof),
    cluster: {
      // Load balancers call this without a token, so node and partition details require `observe`.
      async health(input, caller) {
        const health = await handlers.cluster.health(input, caller);
        if (allowsCluster(identity.grants, 'observe')) return health;
        const { status, isRepairPaused } = health;
        return { status, ...(isRepairPaused && { isRepairPaused }), nodes: [] };
      },
    },
  };
}

/** This process follows the replicas with its own credentials, so it has to end the tail of a caller that loses access. */
export function withWatchedTail<Records extends ReplicaHandlers['records']>(
  identity: Identity,
  records: Records,
  runtime: Runtime,
): Records {
  const tail: ReplicaHandlers['records']['tail'] = (input, caller) =>
    whileCallerServed({ runtime, identity, caller }, (watched) => records.tail(input, watched));
  return { ...records, tail };
}
