/**
 * The policy of an RPC: its permissions, routing, priority and auditing. The call pipeline, the forwarding handlers and
 * the handlers for clients with access tokens are derived from it.
 */
import type { Needs } from './identity.ts';

export type CallType = 'query' | 'mutation' | 'subscription';

/**
 * Where a call is executed (calls/forwarding.ts).
 *
 *   local       In the process that receives it, so a gateway has a handler of its own.
 *   partition   On a node. A gateway prefers a replica of the partition that the input names.
 *   any node    On a node.
 *   { coordinatorOf }   On the coordinator of that partition. Other nodes forward it too.
 */
export type Route = 'local' | 'partition' | 'any node' | { readonly coordinatorOf: string };

/**
 * How a call is restricted for a token that has the permission (calls/authorization/).
 *
 *   cluster     The permission is enough.
 *   partition   The permission must cover the partition that the input names. The token's prefix is added to
 *               that name, and removed from the `partitionId` of the response.
 *   custom      Tokens get a separate handler that checks access, as calls with lists, patterns or batches need.
 *   owner       Tokens are refused.
 *   peers       Only nodes and gateways may call it.
 */
export type Scope = 'cluster' | 'partition' | 'custom' | 'owner' | 'peers';

/** The priority of a call, lowest first. Low priorities are shed first under load (overload/admission-control.ts). */
export type Priority = 'replay' | 'client' | 'peer' | 'heartbeat';

/**
 * What the audit log records of a call. `true` logs the whole input, which must then hold no secret and no record
 * value. A function returns the fields to log, or undefined if this request changes nothing that is audited.
 */
export type Audit<Input> = boolean | ((input: Input) => object | undefined);

export type NamesPartition = { readonly partitionId: string } | { readonly partition: string };

export function partitionIn(input: NamesPartition): string {
  return 'partitionId' in input ? input.partitionId : input.partition;
}

/** The parts of a policy that have a default. */
export interface PolicyOptions {
  /**
   * Whether the call counts against the limit on concurrent queries, because its response can be large. Defaults to
   * true for queries.
   */
  readonly takesSlot: boolean;
  /** Whether the response is an object whose lists may be too long to encode at once. Defaults to false. */
  readonly hasLongLists: boolean;
  /**
   * Whether callers with tokens are refused while this process has no token lease, which means that it may have missed
   * a revocation. Defaults to true, except for monitoring.
   */
  readonly needsLease: boolean;
  /**
   * Whether the call is a health probe, which is not rate limited and is served even if its token has just expired or
   * been revoked. Defaults to false.
   */
  readonly isProbe: boolean;
  /** Whether the caller's deadline and cancellation are forwarded with the call. Defaults to true. */
  readonly isCancellable: boolean;
  /** Whether the call is forwarded with a description of its caller, for originalCallerOf(). Defaults to false. */
  readonly forwardsCaller: boolean;
  /** Whether the `Idempotency-Key` header supplies the input's `idempotencyKey`. Defaults to false. */
  readonly takesIdempotencyKey: boolean;
  /** Which nodes serve the call. `all nodes` includes those that wait to be added. Defaults to `members`. */
  readonly servedBy: 'members' | 'members and removed nodes' | 'all nodes';
  /** The call's priority for load shedding. Defaults to `client`. */
  readonly priority: Priority;
}

export interface CallPolicy<Type = CallType, R = Route, S = Scope> extends PolicyOptions {
  readonly type: Type;
  readonly needs: Needs;
  readonly route: R;
  readonly scope: S;
  readonly audit: Audit<never>;
}

/** Allows `partition` as a route or scope only if the input names a partition. */
type Fitting<Choice, Input> = [Input] extends [NamesPartition] ? Choice : Exclude<Choice, 'partition'>;

/** A policy as an RPC declares it, before defaults are applied. A mutation has to say whether it is audited. */
export type DeclaredPolicy<Type, Input, R, S> = Partial<PolicyOptions> & {
  readonly needs: Needs;
  readonly route: R & Fitting<Route, Input>;
  readonly scope: S & Fitting<Scope, Input>;
} & (Type extends 'mutation' ? { readonly audit: Audit<Input> } : unknown);

export function policyOf<Type extends CallType, R, S>(
  type: Type,
  declared: Partial<PolicyOptions> & Pick<CallPolicy<Type, R, S>, 'needs' | 'route' | 'scope'>,
): CallPolicy<Type, R, S> {
  return {
    type,
    audit: false,
    takesSlot: type === 'query',
    hasLongLists: false,
    // Monitoring must work during an outage.
    needsLease: declared.needs !== 'nothing' && declared.needs !== 'observe',
    isProbe: false,
    isCancellable: true,
    forwardsCaller: false,
    takesIdempotencyKey: false,
    servedBy: 'members',
    priority: 'client',
    ...declared,
  };
}
