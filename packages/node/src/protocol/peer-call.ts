/** Declares an RPC between nodes. None is audited: the process that received the client's request does that. */
import type { z } from 'zod';
import type { BinaryCall } from './binary-call.ts';
import { type CallType, type PolicyOptions, policyOf } from './call-policy.ts';
import { Counter } from './schemas.ts';

interface PeerPolicy extends Partial<Pick<PolicyOptions, 'priority' | 'servedBy'>> {
  /**
   * Whether the call is served regardless of the caller's membership epoch. That suits calls that forward a request or
   * only report, or whose responses can be verified by themselves. The input of any other call must be an object, to
   * which the caller's epoch is added unless it is 0 (peers/epoch-calls.ts).
   */
  readonly inAnyEpoch?: boolean;
}

/** Returns the builder for one type of peer RPC, which is used as `query(Input).returns<Output>()`. */
function declaring<Type extends CallType>(type: Type) {
  return <Input extends z.ZodType>(input: Input, { inAnyEpoch = false, ...options }: PeerPolicy = {}) => ({
    returns: <Output>(): BinaryCall<Type, Input, Output, 'local', 'peers'> & {
      readonly inAnyEpoch: boolean;
    } => ({
      inAnyEpoch,
      declared: {
        ...policyOf(type, {
          needs: 'operate',
          route: 'local',
          scope: 'peers',
          // Peer calls are exempt from the limit on concurrent queries: a query within that limit may wait for this
          // call.
          takesSlot: false,
          priority: 'peer',
          servedBy: 'all nodes',
          ...options,
        } as const),
        input: inAnyEpoch ? input : (withEpoch(input) as Input),
      },
    }),
  });
}

function withEpoch(input: z.ZodType): z.ZodType {
  return (input as z.ZodObject).safeExtend({ epoch: Counter.optional() });
}

export const query = declaring('query');
export const mutation = declaring('mutation');
