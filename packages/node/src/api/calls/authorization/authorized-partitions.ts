/** Lists partitions for a token: applies its name prefix and hides partitions that it cannot access. */
import { cursorAfter, seesPartition } from '@mendlog/core/cluster';
import type { TokenHandlers } from '../../../protocol/handler-types.ts';
import type { Identity } from '../../../protocol/identity.ts';
import type { Partitions, partitions } from '../partitions/procedures.ts';
import { withoutPrefix } from './tenant-names.ts';

type PartitionHandlers = TokenHandlers<typeof partitions>;

/**
 * The maximum number of pages that one list call fetches while it skips partitions hidden from the token. After that,
 * the call returns a short page.
 */
const SEEKS_MAX = 8;

export function authorizedPartitions(identity: Identity, handlers: PartitionHandlers): PartitionHandlers {
  const { grants, prefix } = identity;
  return {
    async list({ cursor = '', limit }, caller) {
      const visible: Partitions['partitions'] = [];
      const unreachable = new Set<string>();
      let next: string | undefined = cursor;
      for (let seeks = 0; next !== undefined && visible.length < limit && seeks < SEEKS_MAX; seeks++) {
        // Every name with the prefix sorts after the prefix itself.
        const page = await handlers.list({ cursor: prefix + next, limit: limit - visible.length }, caller);
        const own = page.partitions.filter(({ partitionId }) => partitionId.startsWith(prefix));
        visible.push(
          ...own
            .map((one) => withoutPrefix(identity, one))
            .filter(({ partitionId }) => seesPartition(grants, partitionId)),
        );
        for (const node of page.unreachable ?? []) unreachable.add(node);
        next = page.next?.startsWith(prefix)
          ? cursorAfter(grants, page.next.slice(prefix.length))
          : undefined;
      }
      return {
        partitions: visible,
        ...(next === undefined ? {} : { next }),
        ...(unreachable.size > 0 ? { unreachable: [...unreachable] } : {}),
      };
    },
  };
}
