/** A store's identity and lineage, with which a node detects a rolled-back directory or one from another cluster. */
import type { ClusterIdentity, SeenPositions, StorePosition } from './stored/recovery.ts';

export interface Lineage {
  readonly storeId: string;
  /** The store's position in its own lineage (store-lineage.ts). It advances with every flushed change. */
  readonly position: Pick<StorePosition, 'run' | 'number'> | undefined;
  hasPassed(position: StorePosition): boolean;
  /** Takes a new store id and lowers the fences, as a restore does. Takes effect even if it throws. */
  renew(): void;
  /** Whether the store ID comes from `renew`, rather than from a restore or an empty directory. */
  readonly isRenewed: boolean;
  /** Whether an earlier process has opened the store, in which case the directory may be an old snapshot. */
  readonly isReopened: boolean;
  /** Whether this store, or that of a peer, has ever been written to. */
  readonly hasData: boolean;
  markHasData(): void;
  /** When a watermark of any partition last moved. */
  readonly partitionChangedMs: number;
  readonly cluster: ClusterIdentity | undefined;
  putCluster(cluster: ClusterIdentity): void;
  /** The time of the backup that the store was restored from, until it has recovered. */
  readonly backupMs: number | undefined;
  /**
   * The version origins of the processes that have run on this store since its recovery began. The records that they
   * wrote are newer than any purge that the store has missed.
   */
  readonly recoveryOrigins: readonly string[];
  addRecoveryOrigin(origin: string): void;
  endRecovery(): void;
  /**
   * The partitions that received an import while the node was stopped, and whose consumers have not been notified yet.
   */
  readonly importedInto: readonly string[];
  forgetImport(partition: string): void;
  seenPositions(): SeenPositions | undefined;
  /**
   * Saves the peers' last known positions. This does not advance the store's own position, or two idle nodes would
   * advance each other's for ever.
   */
  putSeenPositions(seen: SeenPositions): Promise<void>;
}
