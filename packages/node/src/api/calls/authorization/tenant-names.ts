/** Translates between the partition names that a token uses and those that are stored. */

import { checkPartitionName, MendlogError } from '@mendlog/core';
import { isInternalPartition } from '@mendlog/core/extensions';
import type { Identity } from '../../../protocol/identity.ts';

/** Returns the partition name with the token's prefix. Throws BAD_REQUEST if it is too long, or FORBIDDEN. */
export function fullName({ prefix }: Identity, partition: string): string {
  const name = prefix + partition;
  if (prefix !== '') checkPartitionName(name);
  if (isInternalPartition(name))
    throw new MendlogError('FORBIDDEN', `${name} is internal: tokens cannot use it`);
  return name;
}

export function withoutPrefix<Named extends { readonly partitionId: string }>(
  { prefix }: Identity,
  named: Named,
): Named {
  return { ...named, partitionId: named.partitionId.slice(prefix.length) };
}
