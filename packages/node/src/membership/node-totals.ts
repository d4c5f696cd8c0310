/** What a node says of itself where the state of the cluster is asked for. */
import type { DiskTrouble } from '../storage/lmdb/disk-watch.js';

/** A new store's part in quorums: none on some partitions, until it has caught up. */
export interface WithoutVote {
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
  readonly withoutVote?: WithoutVote | undefined;
  /** Why its disk refuses writes. */
  readonly disk?: DiskTrouble | undefined;
  readonly lostRecords?: LostRecords | undefined;
  /** A restart rebuilds the index. */
  readonly isIndexCorrupt?: true | undefined;
  /** Other machines reach it, and nobody there needs a token. */
  readonly isOpen?: true | undefined;
}
