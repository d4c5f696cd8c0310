/** Restricts the handlers to a token's grants. Cluster-level permissions are checked earlier, by admit(). */

import { allowsCluster, PARTITION_OPERATIONS, seesPartition } from '@mendlog/core/cluster';
import { isInternalPartition } from '@mendlog/core/extensions';
import type { TokenHandlers } from '../../../protocol/handler-types.ts';
import { forbidden, type Identity } from '../../../protocol/identity.ts';
import type { RecordService } from '../../../protocol/record-service.ts';
import { batchHandlers } from '../batches/handlers.ts';
import type { ClientCalls, ReplicaHandlers, SomeHandlers } from '../handler-table.ts';
import { firstIncidents, historyWithin } from '../healing/gather-history.ts';
import { INCIDENTS_MAX } from '../healing/history-shapes.ts';
import type { healing } from '../healing/procedures.ts';
import type { relay } from '../relay/procedures.ts';
import { authorizedPartitions } from './authorized-partitions.ts';
import { authorizedVerification } from './authorized-verification.ts';
import { fullName } from './tenant-names.ts';

/**
 * Returns a token's handlers for the replica's calls with a `custom` scope. `allowed` is the token's record service, and
 * `records` are the record handlers on it.
 */
export function replicaForToken(
  identity: Identity,
  handlers: ReplicaHandlers,
  { allowed, records }: { allowed: RecordService; records: ReplicaHandlers['records'] },
): SomeHandlers<ClientCalls, { scope: 'custom' }> {
  return {
    records,
    relay: authorizedRelay(identity, handlers.relay),
    batches: batchHandlers(allowed),
    healing: { history: authorizedHistory(identity, handlers.healing.history) },
    partitions: authorizedPartitions(identity, handlers.partitions),
    proof: authorizedVerification(identity, handlers.proof),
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

type HistoryHandler = TokenHandlers<typeof healing>['history'];

/** Shows a token the healing history of its own partitions, under the names that it uses. */
function authorizedHistory(identity: Identity, history: HistoryHandler): HistoryHandler {
  const { grants, prefix } = identity;
  const observes = allowsCluster(grants, 'observe');
  // A monitoring token has `observe` and no partition grants. It sees all partitions, as it does in the metrics.
  const isMonitor = observes && PARTITION_OPERATIONS.every((operation) => !grants[operation]?.length);
  const sees = (name: string): boolean => isMonitor || seesPartition(grants, name);
  if (observes && prefix === '' && sees('*')) return history;
  const nameOf = (partition: string): string | undefined => {
    const name = partition.slice(prefix.length);
    return partition.startsWith(prefix) && !isInternalPartition(partition) && sees(name) ? name : undefined;
  };
  return async ({ since, partitionId, limit }, caller) => {
    // Only tokens with `observe` are served while this process cannot sync its tokens (no token lease).
    if (!observes) identity.expectServed?.();
    if (partitionId !== undefined && !sees(partitionId)) throw forbidden(identity, 'read', partitionId);
    const input = {
      since,
      partitionId: partitionId && fullName(identity, partitionId),
      limit: INCIDENTS_MAX,
    };
    const own = historyWithin(await history(input, caller), nameOf);
    const incidents = own.incidents.filter(
      ({ partitions, loss }) =>
        observes || partitions.length > 0 || (loss?.status === 'lost' && loss.hasMorePartitions),
    );
    return firstIncidents({ ...own, incidents }, limit);
  };
}

type RelayHandlers = TokenHandlers<typeof relay>;

/**
 * Relay handlers for a token. The target node sees only this process's credentials, not the token, so all permission
 * checks happen here.
 */
function authorizedRelay(identity: Identity, handlers: RelayHandlers): RelayHandlers {
  return {
    partitions: ({ node, ...first }, caller) =>
      authorizedPartitions(identity, { list: (page) => handlers.partitions({ ...page, node }, caller) }).list(
        first,
        caller,
      ),
  };
}
