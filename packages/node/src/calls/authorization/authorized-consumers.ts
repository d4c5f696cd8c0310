/** Consumer handlers for a token. Consuming needs `read`, and resetting or removing `administer`. */
import { allowsCluster, type PartitionOperation, seesPartition } from '@mendlog/core';
import { expectPartition, forbidden, type Identity } from '../../replication/protocol/identity.js';
import type { ConsumerHandlers } from '../consumers/handlers.js';
import { fullName } from './authorized-records.js';

const PAGE_CONSUMERS = 500;

interface OfPartition {
  readonly partitionId: string;
}

export function authorizedConsumers(
  identity: Identity,
  { consumers, leases }: ConsumerHandlers,
): ConsumerHandlers {
  const { grants, prefix } = identity;
  const sees = (partition: string) => allowsCluster(grants, 'observe') || seesPartition(grants, partition);
  const withoutPrefix = <Named extends OfPartition>(named: Named): Named => ({
    ...named,
    partitionId: named.partitionId.slice(prefix.length),
  });
  const allowed = <Input extends OfPartition>(operation: PartitionOperation, input: Input): Input => {
    expectPartition(identity, operation, input.partitionId);
    return { ...input, partitionId: fullName(identity, input.partitionId) };
  };

  return {
    consumers: {
      async list({ partitionId, cursor, limit }, caller) {
        if (partitionId !== undefined && !sees(partitionId)) throw forbidden(identity, 'read', partitionId);
        const input = {
          partitionId: partitionId && fullName(identity, partitionId),
          cursor: prefix + (cursor ?? '') || undefined,
          limit: PAGE_CONSUMERS,
        };
        const visible = [];
        // A cursor must not reveal a hidden name, so a page ends only after a visible consumer.
        do {
          const page = await consumers.list(input, caller);
          const own = page.consumers.filter((one) => one.partitionId.startsWith(prefix)).map(withoutPrefix);
          visible.push(...own.filter((one) => sees(one.partitionId)));
          input.cursor = page.next?.startsWith(prefix) ? page.next : undefined;
        } while (input.cursor !== undefined && visible.length <= limit);
        const last = visible.length > limit ? visible[limit - 1] : undefined;
        return { consumers: visible.slice(0, limit), next: last && `${last.partitionId}/${last.name}` };
      },
      reset: async (input, caller) =>
        withoutPrefix(await consumers.reset(allowed('administer', input), caller)),
      remove: async (input, caller) =>
        withoutPrefix(await consumers.remove(allowed('administer', input), caller)),
    },
    leases: { renew: async (input, caller) => await leases.renew(allowed('read', input), caller) },
  };
}
