/** Consumer lease handlers for a token: checks its read permission and applies its partition prefix. */
import { allowsPartition } from '@mendlog/core/cluster';
import { fullName } from '../../api/calls/authorization/tenant-names.ts';
import type { TokenHandlers } from '../../protocol/handler-types.ts';
import { expectPartition, type Identity } from '../../protocol/identity.ts';
import type { consuming as declared } from './procedures.ts';

type LeaseHandlers = TokenHandlers<typeof declared>;

export function authorizedLeases(identity: Identity, handlers: LeaseHandlers): LeaseHandlers {
  return {
    /** The response holds records, and the token may have ended while the call waited for them. */
    async take(request, caller) {
      const response = await handlers.take(request, caller);
      identity.expectServed?.();
      return response;
    },
    keep({ leases }, caller) {
      for (const [partition] of leases) expectPartition(identity, 'read', partition);
      return handlers.keep(
        { leases: leases.map(([partition, ...rest]) => [fullName(identity, partition), ...rest]) },
        caller,
      );
    },
    /**
     * Reports which leases are free. The lease of a partition that the token cannot read is reported as free,
     * so that only the attempt to acquire that lease fails, not this whole call.
     */
    async watch({ leases }, caller) {
      const allowed = leases.filter(([partition]) => allowsPartition(identity.grants, 'read', partition));
      const states = await handlers.watch(
        { leases: allowed.map(([partition, name]) => [fullName(identity, partition), name]) },
        caller,
      );
      const found = new Map(allowed.map((lease, i) => [lease, states[i]]));
      return leases.map((lease) => found.get(lease) ?? true);
    },
  };
}
