/** Access tokens, as a store keeps them. See cluster/tokens. */

export const PARTITION_OPERATIONS = ['read', 'append', 'put', 'delete', 'administer'] as const;

export const CLUSTER_OPERATIONS = ['observe', 'operate'] as const;

export type PartitionOperation = (typeof PARTITION_OPERATIONS)[number];

export type ClusterOperation = (typeof CLUSTER_OPERATIONS)[number];

/**
 * A token's permissions. Each partition operation has a list of partition names, where a trailing `*` matches
 * any suffix. Cluster operations are booleans.
 */
export type Grants = { readonly [Operation in PartitionOperation]?: readonly string[] | undefined } & {
  readonly [Operation in ClusterOperation]?: boolean | undefined;
};

export interface TokenEntry {
  readonly id: string;
  /** A human-readable label. */
  readonly name: string;
  /** Hex-encoded hash of the token's secret. */
  readonly hash: string;
  readonly grants: Grants;
  /** Prepended to the partition names in this token's requests. */
  readonly prefix: string;
  /** The chain of issuing tokens, root first. Revoking any of them revokes this token. */
  readonly issuers: readonly string[];
  readonly createdMs: number;
  readonly expiresMs: number;
  readonly revoked: boolean;
  /** When the revocation was made, or else when it was learned: earlier releases do not record it. */
  readonly revokedMs?: number | undefined;
}
