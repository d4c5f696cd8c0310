/** Derives a token's handler from the `scope` of the call's declaration. */
import { MendlogError } from '@mendlog/core';
import { seesPartition } from '@mendlog/core/cluster';
import { type CallPolicy, type NamesPartition, partitionIn } from '../../../protocol/call-policy.ts';
import { expectPartition, forbidden, type Identity, isOfPartitions } from '../../../protocol/identity.ts';
import type { Handler } from '../handler-table.ts';
import { fullName, withoutPrefix } from './tenant-names.ts';

/**
 * Wraps a handler in the permission checks that the call's `scope` requires. Returns undefined for the scopes `custom`
 * and `peers`, which have no generic wrapper.
 */
export function scopedHandler(
  identity: Identity,
  { scope, needs }: CallPolicy,
  handler: Handler,
): Handler | undefined {
  switch (scope) {
    case 'cluster':
      return handler;
    case 'partition':
      return async (given, caller) => {
        const input = given as NamesPartition;
        const partition = partitionIn(input);
        if (isOfPartitions(needs)) expectPartition(identity, needs, partition);
        else if (!seesPartition(identity.grants, partition)) throw forbidden(identity, 'read', partition);
        const field = 'partitionId' in input ? 'partitionId' : 'partition';
        const response = await handler({ ...input, [field]: fullName(identity, partition) }, caller);
        return hasPartitionId(response) ? withoutPrefix(identity, response) : response;
      };
    case 'owner':
      return () => {
        throw new MendlogError(
          'FORBIDDEN',
          'backups, erase receipts, restores and imports need the cluster secret, not a token',
        );
      };
    case 'custom':
    case 'peers':
      return undefined;
  }
}

function hasPartitionId(response: unknown): response is { readonly partitionId: string } {
  return typeof response === 'object' && response !== null && 'partitionId' in response;
}
