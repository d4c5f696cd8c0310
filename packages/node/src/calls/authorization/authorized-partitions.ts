/** Partition handlers for a token: applies its name prefix and hides partitions that it cannot access. */
import { cursorAfter, seesPartition } from '@mendlog/core';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import { expectPartition, forbidden, type Identity } from '../../replication/protocol/identity.js';
import type { Partitions, partitions } from '../partitions/procedures.js';
import { fullName } from './authorized-records.js';

type PartitionHandlers = Handlers<typeof partitions>;

/** How often one list call skips hidden names. After that, it returns a short page. */
const SEEKS_MAX = 8;

export function authorizedPartitions(identity: Identity, handlers: PartitionHandlers): PartitionHandlers {
  const { grants, prefix } = identity;
  const withoutPrefix = <Named extends { readonly partitionId: string }>(named: Named): Named => ({
    ...named,
    partitionId: named.partitionId.slice(prefix.length),
  });
  const administered = <Input extends { readonly partitionId: string }>(input: Input): Input => {
    expectPartition(identity, 'administer', input.partitionId);
    return { ...input, partitionId: fullName(identity, input.partitionId) };
  };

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
          ...own.map(withoutPrefix).filter(({ partitionId }) => seesPartition(grants, partitionId)),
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
    async get(input, caller) {
      if (!seesPartition(grants, input.partitionId)) throw forbidden(identity, 'read', input.partitionId);
      return withoutPrefix(
        await handlers.get({ partitionId: fullName(identity, input.partitionId) }, caller),
      );
    },
    create: async (input, caller) => withoutPrefix(await handlers.create(administered(input), caller)),
    configure: async (input, caller) => withoutPrefix(await handlers.configure(administered(input), caller)),
    trim: async (input, caller) => withoutPrefix(await handlers.trim(administered(input), caller)),
    drop: async (input, caller) => withoutPrefix(await handlers.drop(administered(input), caller)),
  };
}
