/**
 * The messages between a tail and a replica. A replica's "arrivals" are its records in the order in which it stored
 * them.
 */
import type { ArrivalCursor, Version } from '@mendlog/core';

export interface TailQuery {
  readonly partition: string;
  /** The position after which to start. Defaults to the start of the replica's arrival order. */
  readonly after?: ArrivalCursor | undefined;
  /** Skips stored records with lower versions, unless they were written after `fromTimeMs`. */
  readonly fromVersion?: Version | undefined;
  readonly fromTimeMs?: number | undefined;
  /** Also asks for empty pages, when the watermarks or the cursor have moved. */
  readonly withProgress?: boolean | undefined;
}

/** One page of a replica's records in arrival order. The position of frame i is `arrivals[i]`, `ordinals[i]`. */
export interface TailItem {
  readonly packed: Uint8Array;
  readonly arrivals: number[];
  readonly ordinals: number[];
  readonly cursor: ArrivalCursor;
  /** The partition's trim and purge watermarks when the page was read. */
  readonly trimmedTo: number;
  readonly purgedTo: number;
  /** The versions of records after the cursor of which no replica has an intact copy. */
  readonly lost?: readonly string[];
  /** Changes whenever a repair moves a record to the end of the arrival order, as in ReplicaStatus. Missing while 0. */
  readonly rewrites?: number;
  /** Whether the replica had no later record. */
  readonly atEnd: boolean;
}

export interface TailEndQuery {
  readonly partition: string;
  /** A position in this replica. The response's `isAllSeen` says whether any record has arrived after it. */
  readonly after?: ArrivalCursor | undefined;
  /** The other replicas' fingerprints. `status.passed` lists those that this replica has had. */
  readonly fingerprints?: number[] | undefined;
  /** Whether the response should include `next`, the first records after the position `after`. */
  readonly withNext?: boolean | undefined;
  /** Concatenated record versions. The response's `arrivedBefore` counts those that arrived up to `after`. */
  readonly versions?: Uint8Array | undefined;
}

/** A replica's contents and the end of its arrivals at one moment. */
export interface TailEnd {
  readonly primaries: readonly string[];
  readonly end: ArrivalCursor;
  /** The highest counter that the replica knows; 0 before the first record. */
  readonly head: number;
  /** The Merkle root of the partition. Replicas with equal roots hold the same records. */
  readonly root: Uint8Array;
  /** Whether no record of the partition has arrived after the cursor in the request. */
  readonly isAllSeen: boolean;
  /** The replica's health and sync state. */
  readonly status: ReplicaStatus;
  /** The first records after the cursor in the request: their concatenated versions and their positions. */
  readonly next?: (Pick<TailItem, 'arrivals' | 'ordinals'> & { readonly versions: Uint8Array }) | undefined;
  /** How many of the requested versions, counted from the first, arrived up to the cursor in the request. */
  readonly arrivedBefore?: number | undefined;
}

interface ReplicaStatus {
  /**
   * A hash of the replica's records, for quick comparisons. Missing during a purge, and on engines without
   * fingerprints.
   */
  readonly fingerprint?: number | undefined;
  /** The requested fingerprints that this replica has, or recently had. */
  readonly passed: readonly number[];
  /** Whether the replica is in sync on the partition, and in contact with a majority of its replicas. */
  readonly isCurrent: boolean;
  /** Whether the replica has found no corrupt record in the partition that awaits repair. */
  readonly isIntact: boolean;
  /**
   * A count that changes whenever a repair moves a record to the end of the arrival order. Missing from engines
   * whose tails skip corrupt records instead of waiting for their repair.
   */
  readonly rewrites?: number | undefined;
  /** The timestamp that the replica would give a write now. */
  readonly timeMs: number;
  /** A time before which every write has either reached a replica or timed out. Missing if no such time is known. */
  readonly settledMs?: number | undefined;
}
