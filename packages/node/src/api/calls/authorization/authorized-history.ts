/** Shows a token the healing history of its own partitions, under the names that it uses. */
import { allowsCluster, PARTITION_OPERATIONS, seesPartition } from '@mendlog/core/cluster';
import { isInternalPartition } from '@mendlog/core/extensions';
import type { TokenHandlers } from '../../../protocol/handler-types.ts';
import { forbidden, type Identity } from '../../../protocol/identity.ts';
import { firstIncidents, historyWithin } from '../healing/gather-history.ts';
import { INCIDENTS_MAX } from '../healing/history-shapes.ts';
import type { healing } from '../healing/procedures.ts';
import { fullName } from './tenant-names.ts';

type HistoryHandler = TokenHandlers<typeof healing>['history'];

export function authorizedHistory(identity: Identity, history: HistoryHandler): HistoryHandler {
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
