/**
 * Restricts the replica verification (`proof`) calls to a token's partitions. A token with `observe` or `operate` and
 * no partition grants sees all partitions.
 */

import { allowsCluster, covers, PARTITION_OPERATIONS } from '@mendlog/core/cluster';
import type { TokenHandlers } from '../../../protocol/handler-types.ts';
import { expectAllowed, forbidden, type Identity } from '../../../protocol/identity.ts';
import { lossWithin } from '../../../repair/loss/merge-losses.ts';
import type { proof, VerifyQuery } from '../verification/procedures.ts';
import { fullName, withoutPrefix } from './tenant-names.ts';

type VerificationHandlers = TokenHandlers<typeof proof>;

export function authorizedVerification(
  identity: Identity,
  given: VerificationHandlers,
): VerificationHandlers {
  const { grants, prefix } = identity;
  const handlers: VerificationHandlers = {
    ...given,
    verify(input, caller) {
      // A deep verification reads every stored byte, which is a load on the whole cluster.
      if (input.deep === true) expectAllowed(identity, 'operate');
      return given.verify(input, caller);
    },
  };
  const granted = [...new Set(PARTITION_OPERATIONS.flatMap((operation) => grants[operation] ?? []))];
  const visible = granted.length === 0 && allowsCluster(grants, 'observe') ? ['*'] : granted;
  if (prefix === '' && visible.includes('*') && allowsCluster(grants, 'observe')) return handlers;

  // Only tokens with `observe` are served while this process cannot sync its tokens (no token lease).
  const expectLease = () => allowsCluster(grants, 'observe') || identity.expectServed?.();
  const allowed = (name: string): string => {
    if (!visible.some((pattern) => covers(pattern, name))) throw forbidden(identity, 'read', name);
    return name;
  };
  const selection = ({ partitionId, within }: Pick<VerifyQuery, 'partitionId' | 'within'>) => {
    expectLease();
    if (visible.length === 0) throw forbidden(identity, 'observe');
    return {
      ...(partitionId !== undefined && { partitionId: fullName(identity, allowed(partitionId)) }),
      within: (within?.split(',').map(allowed) ?? visible).map((pattern) => prefix + pattern).join(),
    };
  };
  return {
    async verify(input, caller) {
      const result = await handlers.verify({ ...input, ...selection(input) }, caller);
      const losses = result.losses?.flatMap(
        (loss) => lossWithin(loss, (name) => name.slice(prefix.length)) ?? [],
      );
      return {
        ...result,
        ...(losses && { losses }),
        partitions: result.partitions.map((one) => withoutPrefix(identity, one)),
      };
    },
    async status({ cursor, ...input }, caller) {
      const after = cursor !== undefined && { cursor: prefix + cursor };
      const { next, ...page } = await handlers.status({ ...input, ...selection(input), ...after }, caller);
      return {
        ...page,
        partitions: page.partitions.map((one) => withoutPrefix(identity, one)),
        ...(next !== undefined && { next: next.slice(prefix.length) }),
      };
    },
    async trees(input, caller) {
      expectLease();
      const partitionId = fullName(identity, allowed(input.partitionId));
      return withoutPrefix(identity, await handlers.trees({ ...input, partitionId }, caller));
    },
  };
}
