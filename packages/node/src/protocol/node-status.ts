/** The status that a node reports in cluster status requests. */

import type { DiskTrouble } from '@mendlog/core';
import type { AsideReason } from '@mendlog/core/cluster';
import type { LimitWarning } from '@mendlog/core/extensions';
import type { NodeLoss } from '@mendlog/core/repair';
import type { FailingTask } from '@mendlog/transport/tasks';

/** The progress of a recovering store, which counts towards a partition's quorums once it has caught up. */
export interface RecoveryStatus {
  /** The number of partitions placed on this node that are not in sync yet. */
  readonly partitions: number;
  /** The names of the first few partitions that are not in sync. */
  readonly first: string[];
  /** The nodes that the recovering node has yet to hear from or catch up with. */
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

/** The partitions in which a retention rule has stopped at a record that is the current value of a key. */
export interface HeldByKeys {
  readonly count: number;
  readonly first: string[];
}

/** The jobs that wait because an operator has paused them, or has paused or cancelled a job of their partition. */
export interface PausedJobs {
  readonly count: number;
  readonly first: { readonly jobId: string; readonly partitionId: string }[];
}

/** The callers that a process has refused lately because it requires tokens, although its `access` is not `tokens`. */
export interface RefusedCallers {
  readonly count: number;
  /** The address of the last one. */
  readonly address?: string | undefined;
  readonly advice: string;
}

export interface NodeTotals {
  readonly partitions: number;
  readonly records: number;
  /** Set while the node is recovering: it is not in sync on all partitions yet. */
  readonly withoutVote?: RecoveryStatus | undefined;
  readonly isRepairPaused?: true | undefined;
  readonly pausedJobs?: PausedJobs | undefined;
  /** Why the node's disk refuses writes, if it does. */
  readonly disk?: DiskTrouble | undefined;
  /** Set if the node's disk reports no error, but hangs or is far slower than those of the other nodes. */
  readonly flushes?: 'stalled' | 'slow' | undefined;
  /** Set if libuv's thread pool is exhausted: `full` if background work waits for it, `stalled` if writes do too. */
  readonly threadPool?: 'full' | 'stalled' | undefined;
  /** Why the node leaves coordination to other nodes, if it does. */
  readonly steppedAside?: AsideReason | undefined;
  /** The data losses that an operator has yet to acknowledge, and those that were just closed. */
  readonly losses?: readonly NodeLoss[] | undefined;
  /** The number of corrupt records that await repair. */
  readonly corruptRecords?: number | undefined;
  readonly lostRecords?: LostRecords | undefined;
  /**
   * The damaged stores in the data directory that hold records which no replica has. They are listed until the loss is
   * acknowledged.
   */
  readonly lostStores?: string[] | undefined;
  readonly failingTasks?: FailingTask[] | undefined;
  /** The limits on consumers and tails that are reached or nearly so. */
  readonly limits?: readonly LimitWarning[] | undefined;
  readonly heldBack?: HeldBack | undefined;
  readonly heldByKeys?: HeldByKeys | undefined;
  /** The number of tokens that expire soon, and the first few of them. */
  readonly expiringTokens?:
    | { count: number; first: { id: string; name: string; expiresAt: string }[] }
    | undefined;
  /** The number of valid tokens whose prefix does not end in a separator, and the first few of them. */
  readonly tokensWithoutSeparator?:
    | { count: number; first: { id: string; name: string; prefix: string }[] }
    | undefined;
  readonly refusedCallers?: RefusedCallers | undefined;
  /** The node's configured zone, if placement does not use it yet. It takes effect with the next membership change. */
  readonly unappliedZone?: string | undefined;
  /** The peers that are up, but not yet connected with the node in both directions since its start. */
  readonly awaitedPeers?: string[] | undefined;
  /** Set while the index is corrupt. The store rebuilds it. */
  readonly isIndexCorrupt?: true | undefined;
  /** The node is reachable from other machines, and requires no token from them. */
  readonly isOpen?: true | undefined;
}

/** A summary of a node's replica of one partition: its record count, and its root digest in hexadecimal. */
export interface Held {
  readonly partitionId: string;
  readonly records: number;
  readonly root: string;
}

/** A position in a node's sequence of partition changes. Revisions restart with each process, so it names that too. */
export interface HeldCursor {
  readonly process: string;
  readonly revision: number;
}

export interface HeldChanges {
  readonly cursor: HeldCursor | undefined;
  /**
   * Whether `partitions` lists all partitions rather than the changed ones, and so replaces what was reported before.
   */
  readonly isAll: boolean;
  readonly partitions: readonly Held[];
}

export interface ActivityPoint {
  /** Records acknowledged in this step. */
  readonly records: number;
  /** Ranges and keys read. */
  readonly reads: number;
  /** Writes and reads that failed. */
  readonly failed: number;
  /** Reads that found a replica missing a record. */
  readonly readRepairs: number;
  /** The 99th percentile of write latency; 0 if the step had no writes. */
  readonly writeP99Ms: number;
  readonly readP99Ms: number;
}

export interface Activity {
  readonly stepMs: number;
  /** One point per step, oldest first. The last point ended less than one step ago. */
  readonly points: readonly ActivityPoint[];
}

/** The disk space of a node's data directory. All fields are absent if the node has none. */
export interface DiskSpace {
  readonly diskFreeBytes?: number | undefined;
  readonly diskTotalBytes?: number | undefined;
  /** The estimated number of days until the disk is full. Absent unless the free space is shrinking. */
  readonly diskDaysLeft?: number | undefined;
}

export interface NodeActivity extends Activity, DiskSpace {
  readonly node: string;
  readonly version: string;
  readonly startedAt: string;
  readonly cores: number;
}
