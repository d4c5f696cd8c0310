/** Partitions as a token sees them: by the names that it gives them, and none that it may not use. */
import { seesPartition } from '@mendlog/core';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import { expectPartition, forbidden, type Identity } from '../../replication/protocol/identity.js';
import type { partitions } from '../partitions/procedures.js';
import { fullName } from './authorized-records.js';

type PartitionHandlers = Handlers<typeof partitions>;

export function authorizedPartitions(identity: Identity, answers: PartitionHandlers): PartitionHandlers {
  const { grants, prefix } = identity;
  const asSeen = <Named extends { readonly partitionId: string }>(named: Named): Named => ({
    ...named,
    partitionId: named.partitionId.slice(prefix.length),
  });
  const administered = <Input extends { readonly partitionId: string }>(input: Input): Input => {
    expectPartition(identity, 'administer', input.partitionId);
    return { ...input, partitionId: fullName(identity, input.partitionId) };
  };

  return {
    async list({ cursor = '', ...page }, caller) {
      // A name is above its beginning.
      const found = await answers.list({ ...page, cursor: prefix + cursor }, caller);
      const own = found.partitions.filter(({ partitionId }) => partitionId.startsWith(prefix)).map(asSeen);
      const { next, ...rest } = found;
      return {
        ...rest,
        partitions: own.filter(({ partitionId }) => seesPartition(grants, partitionId)),
        ...(next?.startsWith(prefix) ? { next: next.slice(prefix.length) } : {}),
      };
    },
    async get(input, caller) {
      if (!seesPartition(grants, input.partitionId)) throw forbidden(identity, 'read', input.partitionId);
      return asSeen(await answers.get({ partitionId: fullName(identity, input.partitionId) }, caller));
    },
    create: async (input, caller) => asSeen(await answers.create(administered(input), caller)),
    configure: async (input, caller) => asSeen(await answers.configure(administered(input), caller)),
    trim: async (input, caller) => asSeen(await answers.trim(administered(input), caller)),
    drop: async (input, caller) => asSeen(await answers.drop(administered(input), caller)),
  };
}
