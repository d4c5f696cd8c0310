/** What a node says of itself where the state of the cluster is asked for. */
import type { DiskTrouble } from '../../common/disk-trouble.js';

/** A new store's part in quorums: none on some partitions, until it has caught up. */
export interface RecoveryStatus {
  /** Partitions that it holds, or is to hold, and does not vote on yet. */
  readonly partitions: number;
  /** Some of their names. */
  readonly first: string[];
  /** Nodes that it has still to hear of, or to catch up with. */
  readonly waitsFor: string[];
}

/** Corrupt records of which no replica has an intact copy. */
export interface LostRecords {
  readonly count: number;
  readonly first: { readonly partitionId: string; readonly version: string }[];
}

export interface NodeTotals {
  readonly partitions: number;
  readonly records: number;
  /** Its store is new, and does not vote on all partitions yet. */
  readonly withoutVote?: RecoveryStatus | undefined;
  /** Why its disk refuses writes. */
  readonly disk?: DiskTrouble | undefined;
  readonly lostRecords?: LostRecords | undefined;
  /** A restart rebuilds the index. */
  readonly isIndexCorrupt?: true | undefined;
  /** Other machines reach it, and nobody there needs a token. */
  readonly isOpen?: true | undefined;
}

export interface Held {
  readonly partitionId: string;
  readonly records: number;
  readonly root: string;
}

/** Revisions count from each start of a node. */
export interface HeldCursor {
  readonly process: string;
  readonly revision: number;
}

export interface HeldChanges {
  readonly cursor: HeldCursor | undefined;
  /** These are all partitions, and take the place of what was told before. */
  readonly isAll: boolean;
  readonly partitions: readonly Held[];
}

export interface HistoryPoint {
  /** Records acknowledged in this step. */
  readonly records: number;
  /** Ranges and keys read. */
  readonly reads: number;
  /** Writes and reads that failed. */
  readonly failed: number;
  /** Reads that found a replica lacking a record. */
  readonly readRepairs: number;
  /** 0 where there was none. */
  readonly writeP99Ms: number;
  readonly readP99Ms: number;
}

export interface History {
  readonly stepMs: number;
  /** The oldest first; the last one ended less than a step ago. */
  readonly points: readonly HistoryPoint[];
}

export interface NodeHistory extends History {
  readonly node: string;
  readonly version: string;
  readonly startedAt: string;
  readonly cores: number;
  readonly diskFreeBytes?: number | undefined;
}
