/** A caller's identity and permissions. */

import { MendlogError } from '@mendlog/core';
import {
  ALL_GRANTS,
  allowsCluster,
  allowsPartition,
  type ClusterOperation,
  type Grants,
  PARTITION_OPERATIONS,
  type PartitionOperation,
  principalOf,
  type TokenEntry,
} from '@mendlog/core/cluster';

export interface Identity {
  readonly name: string;
  /** The caller is another node or a gateway. */
  readonly isPeer: boolean;
  readonly grants: Grants;
  /** Prepended to the partition names that the caller uses. */
  readonly prefix: string;
  /** Absent if the caller presented no token. */
  readonly token?: TokenEntry | undefined;
  /** Names the caller in a way that outlasts a replacement of its token. Absent if it is anonymous or a peer. */
  readonly principal?: string | undefined;
  /**
   * Set if the embedding application has granted the token for one request. The cluster does not store such a token.
   */
  readonly isLogin?: true | undefined;
  /**
   * Checks that the caller may still be served. Throws UNAUTHORIZED once the token has expired or been revoked, and
   * UNAVAILABLE while this process has no token lease, and so may have missed a revocation.
   */
  readonly expectServed?: (() => void) | undefined;
  /** Returns a text that changes whenever `expectServed` may begin to throw. All callers of a process share it. */
  readonly standing?: (() => string) | undefined;
  /** A cache of the caller's write permissions, by partition. */
  readonly writes: Map<string, number>;
}

/** What an RPC requires of its caller: a permission, any valid token, or nothing. */
export type Needs = PartitionOperation | ClusterOperation | 'token' | 'nothing';

const EVERYTHING = { grants: ALL_GRANTS, prefix: '', writes: new Map<string, number>() };
export const PEER: Identity = { name: 'a node', isPeer: true, ...EVERYTHING };
const SECRET = 'the cluster secret';
export const OWNER: Identity = { name: SECRET, principal: SECRET, isPeer: false, ...EVERYTHING };
/** An anonymous caller when tokens are not required. */
export const ANYONE: Identity = { name: 'anyone', isPeer: false, ...EVERYTHING };
/** An anonymous caller when tokens are required. */
export const NOBODY: Identity = { name: 'nobody', isPeer: false, grants: {}, prefix: '', writes: new Map() };

/** `issuers` are the tokens that `token.issuers` names. */
export function identityOf(token: TokenEntry, issuers: readonly TokenEntry[] = []): Identity {
  const { name, grants, prefix } = token;
  const principal = principalOf(token, issuers);
  return { name, principal, isPeer: false, grants, prefix, token, writes: new Map() };
}

export function needsToken(): MendlogError {
  return new MendlogError('UNAUTHORIZED', 'this cluster needs a token: Authorization: Bearer mendlog_...');
}

/** Throws UNAUTHORIZED without a token, and FORBIDDEN if the token does not grant the operation at all. */
export function expectAllowed(identity: Identity, needs: Needs): void {
  if (needs === 'nothing' || identity.grants === ALL_GRANTS) return;
  if (identity.token === undefined) throw needsToken();
  if (needs === 'token') return;
  const { grants } = identity;
  const isAllowed = isOfPartitions(needs) ? (grants[needs]?.length ?? 0) > 0 : allowsCluster(grants, needs);
  if (!isAllowed) throw forbidden(identity, needs);
}

/** Throws FORBIDDEN unless the caller may perform the operation on the partition, named without the token's prefix. */
export function expectPartition(identity: Identity, operation: PartitionOperation, partition: string): void {
  if (!allowsPartition(identity.grants, operation, partition))
    throw forbidden(identity, operation, partition);
}

export function forbidden(identity: Identity, operation: string, partition?: string): MendlogError {
  const where = partition === undefined ? '' : ` on partition ${partition}`;
  return new MendlogError(
    'FORBIDDEN',
    `the ${identity.isLogin ? 'user' : 'token'} ${identity.name} has no permission to ${operation}${where}`,
    {
      details: { operation, ...(partition === undefined ? {} : { partition }) },
    },
  );
}

export function isOfPartitions(needs: string): needs is PartitionOperation {
  return PARTITION_OPERATIONS.some((operation) => operation === needs);
}

/** Describes the original caller of a call, which a peer may have forwarded. */
export interface OriginalCaller {
  /** The ID of the caller's token, or null if it needs none. */
  readonly callerToken?: string | null | undefined;
  readonly callerPrincipal?: string | undefined;
  readonly callerGrants?: Grants | undefined;
  readonly callerPrefix?: string | undefined;
}

/** Only a peer is believed about who the caller is. */
export function originalCallerOf(identity: Identity, input: OriginalCaller): OriginalCaller {
  const { isPeer, token, principal, grants, prefix } = identity;
  if (!isPeer)
    return {
      callerToken: token?.id ?? null,
      callerPrincipal: principal,
      callerGrants: grants,
      callerPrefix: prefix,
    };
  const { callerToken, callerPrincipal, callerGrants, callerPrefix } = input;
  return { callerToken, callerPrincipal, callerGrants, callerPrefix };
}
