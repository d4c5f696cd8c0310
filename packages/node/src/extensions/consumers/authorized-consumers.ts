/** Lists consumers for a token: applies its name prefix and hides partitions that it cannot access. */
import { allowsCluster, seesPartition } from '@mendlog/core/cluster';
import { fullName, withoutPrefix } from '../../api/calls/authorization/tenant-names.ts';
import type { TokenHandlers } from '../../protocol/handler-types.ts';
import { forbidden, type Identity } from '../../protocol/identity.ts';
import type { consumers as declared } from './procedures.ts';

const PAGE_CONSUMERS = 500;

type ConsumerHandlers = TokenHandlers<typeof declared>;

export function authorizedConsumers(identity: Identity, consumers: ConsumerHandlers): ConsumerHandlers {
  const { grants, prefix } = identity;
  const sees = (partition: string) => allowsCluster(grants, 'observe') || seesPartition(grants, partition);
  return {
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
        const own = page.consumers
          .filter((one) => one.partitionId.startsWith(prefix))
          .map((one) => withoutPrefix(identity, one));
        visible.push(...own.filter((one) => sees(one.partitionId)));
        input.cursor = page.next?.startsWith(prefix) ? page.next : undefined;
      } while (input.cursor !== undefined && visible.length <= limit);
      const last = visible.length > limit ? visible[limit - 1] : undefined;
      return { consumers: visible.slice(0, limit), next: last && `${last.partitionId}/${last.name}` };
    },
  };
}
