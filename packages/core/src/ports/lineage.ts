/** A store's origin and position, with which a node detects rollbacks and foreign clusters. */
import type { ClusterIdentity } from '../repair/recovery/cluster-identity.js';
import type { SeenPositions, StorePosition } from '../repair/recovery/store-history.js';

export interface Lineage {
  readonly storeId: string;
  /** Advances with every flushed change. */
  readonly position: Pick<StorePosition, 'run' | 'number'> | undefined;
  hasPassed(position: StorePosition): boolean;
  /** Takes a new store id and lowers the fences, as a restore does. Takes effect even if it throws. */
  renew(): void;
  /** The id comes from `renew`, not from a restore or an empty directory. */
  readonly isRenewed: boolean;
  /** An earlier process has opened the store, so it may be a snapshot. */
  readonly isReopened?: boolean;
  /** This store or a peer's has been written. */
  readonly hasData: boolean;
  markHasData(): void;
  /** When a watermark last moved. */
  readonly partitionChangedMs: number;
  readonly cluster: ClusterIdentity | undefined;
  putCluster(cluster: ClusterIdentity): void;
  /** The time of the backup that the store was restored from, until it has recovered. */
  readonly backupMs: number | undefined;
  /** Records written by these processes are newer than any purge that the store has missed. */
  readonly recoveryOrigins: readonly string[];
  addRecoveryOrigin(origin: string): void;
  endRecovery(): void;
  /** The partitions that were imported into while the node was stopped, until their consumers have been told. */
  readonly importedInto?: readonly string[];
  forgetImport?(partition: string): void;
  seenPositions(): SeenPositions | undefined;
  /** Does not advance the position, or two idle nodes would advance each other's for ever. */
  putSeenPositions(seen: SeenPositions): Promise<void>;
}
