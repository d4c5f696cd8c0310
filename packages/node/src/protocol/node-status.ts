/** The status that a node reports in cluster status requests. */

import type { DiskTrouble } from '@mendlog/core';
import type { AsideReason } from '@mendlog/core/cluster';
import type { NodeLoss } from '@mendlog/core/repair';
import type { FailingTask } from '@mendlog/transport/tasks';

/** The progress of a recovering store, which counts towards a partition's quorums once it has caught up. */
export interface RecoveryStatus {
  /** The number of partitions placed on this node that are not in sync yet. */
  readonly partitions: number;
  /** The names of the first few. */
  readonly first: string[];
  /** The nodes that it has yet to hear from or catch up with. */
  readonly waitsFor: string[];
}

/** Corrupt records of which no replica has an intact copy. */
interface LostRecords {
  readonly count: number;
  readonly first: { readonly partitionId: string; readonly version: string }[];
}

/** The partitions in which retention is waiting for a consumer. */
export interface HeldBack {
  readonly count: number;
  readonly first: { readonly partitionId: string; readonly consumer: string }[];
}

/** The partitions in which a retention rule has stopped at a live key. */
export interface HeldByKeys {
  readonly count: number;
  readonly first: string[];
}

/** The jobs that wait because an operator has paused them, or has paused or cancelled a job of their partition. */
export interface PausedJobs {
  readonly count: number;
  readonly first: { readonly jobId: string; readonly partitionId: string }[];
}

export interface NodeTotals {
  readonly partitions: number;
  readonly records: number;
  /** Set while the node is recovering: it is not in sync on all partitions yet. */
  readonly withoutVote?: RecoveryStatus | undefined;
  readonly isRepairPaused?: true | undefined;
  readonly pausedJobs?: PausedJobs | undefined;
  /** Why its disk refuses writes. */
  readonly disk?: DiskTrouble | undefined;
  /** Set if the node's disk reports no error, but hangs or is far slower than those of the other nodes. */
  readonly flushes?: 'stalled' | 'slow' | undefined;
  /** `full`: background work waits for libuv's thread pool. `stalled`: so do writes. */
  readonly threadPool?: 'full' | 'stalled' | undefined;
  readonly steppedAside?: AsideReason | undefined;
  /** The losses that await an operator, and those that were just closed. */
  readonly losses?: readonly NodeLoss[] | undefined;
  /** The corrupt records that await their repair. */
  readonly corruptRecords?: number | undefined;
  readonly lostRecords?: LostRecords | undefined;
  /** Damaged stores in the data directory whose records no replica has, until the loss is acknowledged. */
  readonly lostStores?: string[] | undefined;
  readonly failingTasks?: FailingTask[] | undefined;
  readonly heldBack?: HeldBack | undefined;
  readonly heldByKeys?: HeldByKeys | undefined;
  /** The tokens that expire soon, and the first few. */
  readonly expiringTokens?:
    | { count: number; first: { id: string; name: string; expiresAt: string }[] }
    | undefined;
  /** The node's configured zone, by which replicas are not placed until the next membership change. */
  readonly unappliedZone?: string | undefined;
  /** Set while the index is corrupt. The store rebuilds it. */
  readonly isIndexCorrupt?: true | undefined;
  /** The node is reachable from other machines, and requires no token from them. */
  readonly isOpen?: true | undefined;
}

export interface Held {
  readonly partitionId: string;
  readonly records: number;
  readonly root: string;
}

/** Revisions restart with each process. */
export interface HeldCursor {
  readonly process: string;
  readonly revision: number;
}

export interface HeldChanges {
  readonly cursor: HeldCursor | undefined;
  /** The list is complete, and replaces what was reported before. */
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
  /** Reads that found a replica missing a record. */
  readonly readRepairs: number;
  /** 0 if the step had no writes. */
  readonly writeP99Ms: number;
  readonly readP99Ms: number;
}

export interface History {
  readonly stepMs: number;
  /** Oldest first. The last point ended less than one step ago. */
  readonly points: readonly HistoryPoint[];
}

/** Empty if the node has no data directory. */
export interface DiskSpace {
  readonly diskFreeBytes?: number | undefined;
  readonly diskTotalBytes?: number | undefined;
  /** Absent unless the free space is shrinking. */
  readonly diskDaysLeft?: number | undefined;
}

export interface NodeHistory extends History, DiskSpace {
  readonly node: string;
  readonly version: string;
  readonly startedAt: string;
  readonly cores: number;
}
