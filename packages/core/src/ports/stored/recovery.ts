/** What a store keeps to tell whether it is in sync and in the right cluster. See repair/recovery. */
import type { TimeWindow } from '../time-window.ts';

export interface VoteNote {
  /** The ID of the store that is in sync. */
  readonly storeId: string;
  /** The peers' stores that are known to be in sync, by node. */
  readonly known: Readonly<Record<string, string>>;
}

export interface ClusterIdentity {
  /** Short hashes of the founding stores' IDs, sorted. */
  readonly founders: readonly string[];
  /**
   * How the founders were determined. `founded`: they started a new cluster. `upgraded`: the cluster began on a release
   * without identities, and they are the stores that it had at the upgrade. `unknown`: they come from a backup of such
   * a release, and may all have been replaced before the upgrade.
   */
  readonly origin: 'founded' | 'upgraded' | 'unknown';
  /**
   * The periods whose writes were discarded by restoring all nodes to an earlier state. Their counters have been reused
   * since.
   */
  readonly undone: readonly UndoneWindow[];
}

export interface UndoneWindow extends TimeWindow {
  /** The time of the second oldest backup. Whatever two nodes had stored by then is in some backup. */
  readonly completeToMs?: number | undefined;
}

/**
 * A point in a store's lineage: a run, and a change number within it. Only flushed changes advance the number, or a
 * crash would look like a rollback.
 */
export interface StorePosition {
  readonly storeId: string;
  /** Orders one node's stores. A new store takes a higher generation than any its peers remember. */
  readonly generation: number;
  readonly run: string;
  readonly number: number;
}

/** What a store remembers of the positions in its cluster. */
export interface SeenPositions {
  readonly peers: Readonly<Record<string, StorePosition>>;
  /** This store's generation. */
  readonly generation: number;
  /** The ID of the store that took this generation. After a restore, it is the ID of the store that was backed up. */
  readonly storeId?: string;
}
