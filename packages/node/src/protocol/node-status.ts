/** The status that a node reports in cluster status requests. */

import { DISK_TROUBLES } from '@mendlog/core';
import { ASIDE_REASONS } from '@mendlog/core/cluster';
import type { LimitWarning } from '@mendlog/core/extensions';
import type { NodeLoss } from '@mendlog/core/repair';
import { z } from 'zod';
import { NodeId, PartitionId } from './schemas.ts';

export const FailingTasks = z.array(z.object({ task: z.string(), failures: z.int(), error: z.string() }));

/**
 * The callers without a token or HTTPS that were refused lately although `access` is not set to `tokens`, the address
 * of the last one, and what to set.
 */
export const RefusedCallers = z.object({
  count: z.int(),
  address: z.string().optional(),
  advice: z.string(),
});
export type RefusedCallers = z.infer<typeof RefusedCallers>;

/** The part of a node's health that the node itself reports. */
export const NodeTotalsShape = z.object({
  partitions: z.int(),
  records: z.int(),
  /** What hashes and searches records: `native` or `wasm`. Nodes of earlier releases do not report it. */
  kernel: z.string().optional(),
  /**
   * Present while the node is recovering. The node counts toward a partition's quorums once it has caught up on it.
   */
  withoutVote: z
    .object({
      /** The number of partitions that are not in sync yet. */
      partitions: z.int(),
      /** The names of the first few partitions that are not in sync. */
      first: z.array(PartitionId),
      /** The nodes that the recovering node still has to contact or catch up with. */
      waitsFor: z.array(NodeId),
      /** Present while the node is empty, and needs all its peers to found a cluster. */
      isFounding: z.literal(true).optional(),
    })
    .optional(),
  /** Present while the node runs no repair jobs, including those of its recovery. */
  isRepairPaused: z.literal(true).optional(),
  /**
   * The number of repair jobs that are paused individually or held back after a cancellation, and the first few.
   */
  pausedJobs: z
    .object({
      count: z.int(),
      first: z.array(
        z.object({
          jobId: z.string(),
          partitionId: PartitionId,
          /** Present if the partition is held back after a cancellation, which ends by itself. */
          isCancelled: z.literal(true).optional(),
        }),
      ),
    })
    .optional(),
  /** Why the disk rejects some or all writes. Absent while it is writable. */
  disk: z.enum(DISK_TROUBLES).optional(),
  /** Present if the disk reports no error, but hangs or is far slower than those of the other nodes. */
  flushes: z.enum(['stalled', 'slow']).optional(),
  /**
   * The state of the process's thread pool: `full` while background work waits for a thread, and `stalled` once
   * writes wait too.
   */
  threadPool: z.enum(['full', 'stalled']).optional(),
  /** Why the node has stopped coordinating requests and leaves that to the other nodes. */
  steppedAside: z.enum(ASIDE_REASONS).optional(),
  /** The number of corrupt records that await repair. Absent if there are none. */
  corruptRecords: z.int().optional(),
  /** Partitions that keep expired records because their consumer has not handled them, and the first few. */
  heldBack: z
    .object({
      count: z.int(),
      first: z.array(z.object({ partitionId: PartitionId, consumer: z.string() })),
    })
    .optional(),
  /** Partitions in which a retention rule has stopped at a live key, and the first few. */
  heldByKeys: z.object({ count: z.int(), first: z.array(PartitionId) }).optional(),
  /** Background tasks that keep failing, each with its failures in a row and its last error. */
  failingTasks: FailingTasks.optional(),
  /** The tokens that expire soon, and the first few. */
  expiringTokens: z
    .object({
      count: z.int(),
      first: z.array(z.object({ id: z.string(), name: z.string(), expiresAt: z.string() })),
    })
    .optional(),
  /** The tokens whose prefix does not end in a separator, and so also covers longer names, and the first few. */
  tokensWithoutSeparator: z
    .object({
      count: z.int(),
      first: z.array(z.object({ id: z.string(), name: z.string(), prefix: z.string() })),
    })
    .optional(),
  /** When the node's HTTPS certificate expires, if that is soon or past. */
  certificateExpiresAt: z.string().optional(),
  refusedCallers: RefusedCallers.optional(),
  /**
   * The node's configured zone, if replica placement does not use it yet. The next membership change applies it.
   */
  unappliedZone: z.string().optional(),
  /** Present while a new cluster applies its zones. Writes wait for that. */
  isApplyingZones: z.literal(true).optional(),
  /** The peers that are up, but not yet connected with the node in both directions since its start. */
  awaitedPeers: z.array(z.string()).optional(),
  /** Present while the index is corrupt. The node rebuilds it. */
  isIndexCorrupt: z.literal(true).optional(),
  /** Present if other machines have full access to the node without a token. */
  isOpen: z.literal(true).optional(),
});

export interface NodeTotals extends z.infer<typeof NodeTotalsShape> {
  /** The data losses that an operator has yet to acknowledge, and those that were just closed. */
  readonly losses?: readonly NodeLoss[] | undefined;
  /** The limits on consumers and tails that are reached or nearly so. */
  readonly limits?: readonly LimitWarning[] | undefined;
  /** By peer, why it and the node do not accept each other. A gateway cannot tell by itself. */
  readonly refusalReasons?: Readonly<Record<string, string>> | undefined;
}

export type RecoveryStatus = NonNullable<NodeTotals['withoutVote']>;
export type HeldBack = NonNullable<NodeTotals['heldBack']>;
export type HeldByKeys = NonNullable<NodeTotals['heldByKeys']>;
export type PausedJobs = NonNullable<NodeTotals['pausedJobs']>;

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

/** The space on a node's data disk. The fields are absent if the node has no data directory. */
export const DiskSpaceShape = z.object({
  diskFreeBytes: z.int().optional(),
  diskTotalBytes: z.int().optional(),
  /** Days until the disk is full, at the growth rate of the last hour. Absent unless the free space is shrinking. */
  diskDaysLeft: z.number().optional(),
});
export type DiskSpace = z.infer<typeof DiskSpaceShape>;

const ActivityPointShape = z.object({
  /** Records acknowledged in this interval of `stepMs`. */
  records: z.int(),
  /** Ranges and keys read. */
  reads: z.int(),
  /** Writes and reads that failed. */
  failed: z.int(),
  /** Reads that triggered a read repair. */
  readRepairs: z.int(),
  /** The 99th percentile of write latency, or 0 if there were no writes. */
  writeP99Ms: z.number(),
  readP99Ms: z.number(),
});
export type ActivityPoint = z.infer<typeof ActivityPointShape>;

export const NodeActivityShape = z.object({
  node: NodeId,
  version: z.string(),
  startedAt: z.string(),
  /** CPU cores used over the last few seconds; 0.5 is half a core. */
  cores: z.number(),
  ...DiskSpaceShape.shape,
  stepMs: z.int(),
  /** One point per interval of `stepMs`, oldest first. */
  points: z.array(ActivityPointShape).readonly(),
});
export type NodeActivity = z.infer<typeof NodeActivityShape>;
export type Activity = Pick<NodeActivity, 'stepMs' | 'points'>;
