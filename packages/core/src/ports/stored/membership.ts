/** The members of a cluster, as a store keeps them. See cluster/membership. */
import type { Version } from '../../record/versions-and-ids.ts';

export interface ClusterLayout {
  /** Node IDs, in any order. */
  readonly nodes: readonly string[];
  /** The replication factor of partitions that do not set their own. */
  readonly replicationFactor: number;
}

/** The layout as recorded in a store. */
export interface KnownLayout extends ClusterLayout {
  /** Replaced nodes. Their data directories lack later writes but would still count as in sync. */
  readonly former?: readonly string[];
  /** The layout the node last started with, if different. Newer partitions were placed by it. */
  readonly running?: ClusterLayout | undefined;
}

export interface Member {
  readonly id: string;
  /** The member's address when the epoch was chosen. */
  readonly url: string;
  readonly zone?: string | undefined;
  /**
   * The epoch that added the member; 0 for a node of the original peer list. It distinguishes nodes that reuse an ID.
   */
  readonly joined: number;
}

export interface Roster {
  readonly members: readonly Member[];
  /** The replication factor of partitions that do not set their own. */
  readonly replicationFactor: number;
}

/**
 * The phases of a move. `learning`: the new replicas copy records, and count in no quorum. `settling`: catalog changes
 * in flight finish. `joint`: every operation needs a quorum of the old replicas and a quorum of the new ones, while the
 * remaining records are copied.
 */
export const MOVE_PHASES = ['learning', 'settling', 'joint'] as const;

type MovePhase = (typeof MOVE_PHASES)[number];

export interface Move {
  readonly phase: MovePhase;
  readonly to: Roster;
  /** Leaving nodes that the operator has declared lost. The move does not wait for them. */
  readonly gone: readonly string[];
  /** The store IDs of the joining nodes. These stores start empty, so they have nothing to recover. */
  readonly stores: readonly string[];
  /** The estimated number of bytes to copy. */
  readonly bytes: number;
  /** The rate limit of each copying node. */
  readonly bytesPerSecond?: number | undefined;
}

export interface Membership {
  /** The epoch number; 0 while the cluster is configured by its peer list. */
  readonly epoch: number;
  /** The last epoch without a move. */
  readonly base: number;
  /** The members and the replication factor; during a move, the old ones. These members choose the next epoch. */
  readonly roster: Roster;
  readonly move?: Move | undefined;
  /** How the last move ended, and its first epoch. */
  readonly ended?: { readonly move: number; readonly as: 'committed' | 'aborted' } | undefined;
  /** When the roster took effect, by the clock of the node that proposed it. Missing from earlier releases. */
  readonly committedMs?: number | undefined;
}

interface EpochProposal {
  readonly ballot: Version;
  readonly value: Membership;
}

/** A node's state for the epoch after its own. */
export interface EpochBallots {
  readonly promised?: Version | undefined;
  readonly accepted?: EpochProposal | undefined;
}
