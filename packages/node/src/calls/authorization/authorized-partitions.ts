/** Partition handlers for a token: applies its name prefix and hides partitions that it cannot access. */
import { seesPartition } from '@mendlog/core';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import { expectPartition, forbidden, type Identity } from '../../replication/protocol/identity.js';
import type { partitions } from '../partitions/procedures.js';
import { fullName } from './authorized-records.js';

type PartitionHandlers = Handlers<typeof partitions>;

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
    async list({ cursor = '', ...page }, caller) {
      // Every name with the prefix sorts after the prefix itself.
      const found = await handlers.list({ ...page, cursor: prefix + cursor }, caller);
      const own = found.partitions
        .filter(({ partitionId }) => partitionId.startsWith(prefix))
        .map(withoutPrefix);
      const { next, ...rest } = found;
      return {
        ...rest,
        partitions: own.filter(({ partitionId }) => seesPartition(grants, partitionId)),
        ...(next?.startsWith(prefix) ? { next: next.slice(prefix.length) } : {}),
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
