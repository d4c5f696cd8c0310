/** Who asks, and what that one may do. */
import {
  ALL_GRANTS,
  allowsCluster,
  allowsPartition,
  type ClusterOperation,
  type Grants,
  MendlogError,
  PARTITION_OPERATIONS,
  type PartitionOperation,
  type TokenEntry,
} from '@mendlog/core';

export interface Identity {
  /** For people. */
  readonly name: string;
  /** Another node, or a gateway. */
  readonly isPeer: boolean;
  readonly grants: Grants;
  /** What the cluster has before the names of partitions that it gives. */
  readonly prefix: string;
  /** Absent where none was shown. */
  readonly token?: TokenEntry | undefined;
  /** What it may write, by partition, as far as it was asked for. */
  readonly writes: Map<string, number>;
}

/** What a call asks of whoever makes it: an operation, any token, or nothing. */
export type Needs = PartitionOperation | ClusterOperation | 'token' | 'nothing';

const EVERYTHING = { grants: ALL_GRANTS, prefix: '', writes: new Map<string, number>() };
export const PEER: Identity = { name: 'a node', isPeer: true, ...EVERYTHING };
export const OWNER: Identity = { name: 'the cluster secret', isPeer: false, ...EVERYTHING };
/** Who shows nothing, where nothing is asked for. */
export const ANYONE: Identity = { name: 'anyone', isPeer: false, ...EVERYTHING };
/** The same where tokens are. */
export const NOBODY: Identity = { name: 'nobody', isPeer: false, grants: {}, prefix: '', writes: new Map() };

export function identityOf(token: TokenEntry): Identity {
  const { name, grants, prefix } = token;
  return { name, isPeer: false, grants, prefix, token, writes: new Map() };
}

/** Throws UNAUTHORIZED, and FORBIDDEN for a token that may do so nowhere. */
export function expectAllowed(identity: Identity, needs: Needs): void {
  if (needs === 'nothing' || identity.grants === ALL_GRANTS) return;
  if (identity.token === undefined)
    throw new MendlogError('UNAUTHORIZED', 'this cluster needs a token: Authorization: Bearer mendlog_...');
  if (needs === 'token') return;
  const { grants } = identity;
  const isAllowed = isOfPartitions(needs) ? (grants[needs]?.length ?? 0) > 0 : allowsCluster(grants, needs);
  if (!isAllowed) throw forbidden(identity, needs);
}

/** Throws FORBIDDEN. The name is the one that the token gives the partition. */
export function expectPartition(identity: Identity, operation: PartitionOperation, partition: string): void {
  if (!allowsPartition(identity.grants, operation, partition))
    throw forbidden(identity, operation, partition);
}

export function forbidden(identity: Identity, operation: string, partition?: string): MendlogError {
  const where = partition === undefined ? '' : ` on partition ${partition}`;
  return new MendlogError(
    'FORBIDDEN',
    `the token ${identity.name} has no permission to ${operation}${where}`,
    {
      details: { operation, ...(partition === undefined ? {} : { partition }) },
    },
  );
}

function isOfPartitions(needs: string): needs is PartitionOperation {
  return PARTITION_OPERATIONS.some((operation) => operation === needs);
}
