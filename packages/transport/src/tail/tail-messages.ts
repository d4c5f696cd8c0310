/** What a tail and a replica send each other. */
import type { ArrivalCursor, Version } from '@mendlog/core';

export interface TailQuery {
  readonly partition: string;
  /** Defaults to the first arrival. */
  readonly after?: ArrivalCursor | undefined;
  /** Skips stored records with lower versions, unless they were written after `fromTimeMs`. */
  readonly fromVersion?: Version | undefined;
  readonly fromTimeMs?: number | undefined;
  /** Also asks for empty pages, when the watermarks or the cursor have moved. */
  readonly withProgress?: boolean | undefined;
}

/** One page of a replica's arrivals: frame i arrived at `arrivals[i]`, `ordinals[i]`. */
export interface TailItem {
  readonly packed: Uint8Array;
  readonly arrivals: number[];
  readonly ordinals: number[];
  readonly cursor: ArrivalCursor;
  /** The partition's watermarks when the page was read. Missing from earlier releases. */
  readonly trimmedTo?: number;
  readonly purgedTo?: number;
  /** The versions of records after the cursor of which no replica has an intact copy. */
  readonly lost?: readonly string[];
  /** As in ReplicaStatus. Missing while it is 0. */
  readonly rewrites?: number;
  /** The replica had no later record. Missing from earlier releases. */
  readonly atEnd?: boolean;
}

export interface TailEndQuery {
  readonly partition: string;
  /** A place in this replica. Answered by `isAllSeen`. */
  readonly after?: ArrivalCursor | undefined;
  /** The other replicas' fingerprints. `status.passed` lists those that this replica has had. */
  readonly fingerprints?: number[] | undefined;
  /** Asks for `next`. */
  readonly withNext?: boolean | undefined;
  /** Concatenated versions. Answered by `arrivedBefore`. */
  readonly versions?: Uint8Array | undefined;
}

/** A replica's contents and the end of its arrivals at one moment. */
export interface TailEnd {
  readonly primaries: readonly string[];
  readonly end: ArrivalCursor;
  /** The highest counter that the replica knows; 0 before the first record. */
  readonly head: number;
  /** Replicas with equal roots hold the same records. */
  readonly root: Uint8Array;
  /** No record of the partition has arrived after the cursor in the request. */
  readonly isAllSeen: boolean;
  /** Missing from earlier releases. */
  readonly status?: ReplicaStatus | undefined;
  /** The first records after the cursor in the request: their concatenated versions and their positions. */
  readonly next?: (Pick<TailItem, 'arrivals' | 'ordinals'> & { readonly versions: Uint8Array }) | undefined;
  /** How many of the requested versions, counted from the first, arrived up to the cursor in the request. */
  readonly arrivedBefore?: number | undefined;
}

interface ReplicaStatus {
  /** Missing during a purge, and on engines without fingerprints. */
  readonly fingerprint?: number | undefined;
  /** The requested fingerprints that this replica has, or recently had. */
  readonly passed: readonly number[];
  /** Whether the replica is in sync on the partition, and in contact with a majority of its replicas. */
  readonly isCurrent: boolean;
  /** Whether the replica has found no corrupt record in the partition that awaits repair. */
  readonly isIntact: boolean;
  /**
   * Changes whenever a repair moves a record to the end of the arrivals. Missing from releases and engines whose tails
   * pass over corrupt records without waiting for that.
   */
  readonly rewrites?: number | undefined;
  /** The timestamp that it would give a write now. */
  readonly timeMs: number;
  /** Every write with an earlier timestamp has reached a replica or has timed out. Missing if that is unknown. */
  readonly settledMs?: number | undefined;
}
