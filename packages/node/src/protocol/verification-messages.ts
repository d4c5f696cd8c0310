/** What nodes tell each other, and their callers, about whether replicas are equal. */
import { LIMITS } from '@mendlog/core';
import type { Matched, NodeLoss } from '@mendlog/core/repair';
import { z } from 'zod';
import { LossShape } from './loss-messages.ts';
import { Counter, NodeId, PartitionId, Unreachable, VersionText } from './schemas.ts';

/** Why a replica cannot be shown to equal the others. */
const Problem = z.enum(['down', 'unresponsive', 'disk stalled', 'recovering', 'corrupt', 'too busy']);
export type ReplicaProblem = z.infer<typeof Problem>;

export interface VerificationReport {
  /** A problem that keeps all of the node's partitions from being verified, if there is one. */
  readonly problem: ReplicaProblem | undefined;
  /** The partitions with corrupt or lost records, or with blocks in a damaged file that are not checked yet. */
  readonly corrupt: readonly string[];
  /** The data losses that an operator has yet to acknowledge, and those that were just closed. */
  readonly losses?: readonly NodeLoss[];
  /**
   * How recently the node's divergence detector found its partitions on the peers. `nodes` are the nodes that it
   * compares.
   */
  readonly matched?: (Matched & { readonly nodes: readonly string[] }) | undefined;
  /** When the node's last complete scrub began; 0 for never. */
  readonly scrubbedAtMs: number;
}

/** A request to start or continue a node's part of a deep verification, which reads and checks every stored record. */
export const ScanRequest = z.object({
  id: z.string().max(100),
  partitionId: z.string().max(LIMITS.partitionNameMax).optional(),
  within: z.string().optional(),
  /** The limit on the read rate; 0 for no limit. */
  bytesPerSecondMax: Counter,
});
export type ScanRequest = z.infer<typeof ScanRequest>;

const DeepProgressShape = z.object({
  /** The number of records read so far, out of `totalRecords`. Each replica's copy counts separately. */
  records: z.int(),
  totalRecords: z.int(),
  /** The uncompressed size of the records that were read, and of their index. */
  bytes: z.int(),
  /** The number of records that were corrupt when read. Each is replaced if another replica has an intact copy. */
  corruptRecords: z.int(),
  /** The number of records that are still corrupt at the end, including those of an acknowledged loss. */
  unreadableRecords: z.int(),
});
/** How far a deep verification has got. */
export type DeepProgress = z.infer<typeof DeepProgressShape>;

export interface ScanProgress extends DeepProgress {
  /** The node has read everything, and repaired what it can. */
  readonly isDone: boolean;
}

/** When one replica of a partition was last verified and scrubbed. A time of 0 means never. */
export interface PartitionVerification {
  readonly partition: string;
  readonly verifiedAtMs: number;
  readonly scrubbedAtMs: number;
  readonly isCurrent: boolean;
  readonly hasUnreadable?: true;
}

const TimeOrNever = z.string().nullable();

export const ProofStatusShape = z.object({
  total: z.int(),
  /** The number of partitions whose `isCurrent` is false. */
  stale: z.int(),
  neverVerified: z.int(),
  neverScrubbed: z.int(),
  /** The number of partitions that have `hasUnreadable`. Absent if there are none. */
  unreadable: z.int().optional(),
  /** The earliest `verifiedAt` of all partitions. Null if one was never verified, or there are no partitions. */
  oldestVerifiedAt: TimeOrNever,
  /** The earliest `scrubbedAt` of all partitions. Null if one was never scrubbed, or there are no partitions. */
  oldestScrubbedAt: TimeOrNever,
  partitions: z.array(
    z.object({
      partitionId: PartitionId,
      replicas: z.array(NodeId),
      /** The latest time as of which all replicas are known to have been equal. */
      verifiedAt: TimeOrNever,
      /** When the last complete scrub began, on the replica where that is longest ago. */
      scrubbedAt: TimeOrNever,
      /** Whether the partition was verified within seconds, and nothing has cast doubt on that since. */
      isCurrent: z.boolean(),
      /** Present while the partition keeps corrupt records whose loss was acknowledged. Reading them fails. */
      hasUnreadable: z.literal(true).optional(),
    }),
  ),
  next: z.string().optional(),
  unreachable: Unreachable,
});
/** When partitions were last verified and scrubbed. */
export type ProofStatus = z.infer<typeof ProofStatusShape>;

export const VerificationShape = z.object({
  /** True if every replica was compared, none differs, and no loss awaits an operator. */
  isEqual: z.boolean(),
  total: z.int(),
  differing: z.int(),
  /** The number of partitions that could not be fully compared, because a replica has a `problem`. */
  uncompared: z.int(),
  startedAt: z.string(),
  durationMs: z.number(),
  nodes: z.array(z.object({ node: NodeId, problem: Problem })),
  /** The unacknowledged losses that may concern these partitions. Absent if there are none. */
  losses: z.array(LossShape).optional(),
  deep: DeepProgressShape.optional(),
  /**
   * The `cursor` with which to repeat the call. Present while a deep verification is still reading, and has compared
   * nothing yet.
   */
  next: z.string().optional(),
  /** The partitions that differ or are uncompared, with the most missing records first. */
  partitions: z.array(
    z.object({
      partitionId: PartitionId,
      /** Whether the `missing` counts are exact. False if there are too many differences to count them all. */
      isExact: z.boolean(),
      replicas: z.array(
        z.object({
          node: NodeId,
          records: z.int().nullable(),
          /** Records that another replica holds and this one does not. */
          missing: z.int(),
          firstMissing: VersionText.optional(),
          problem: Problem.optional(),
        }),
      ),
    }),
  ),
});
/** The result of comparing all replicas. */
export type Verification = z.infer<typeof VerificationShape>;

export const MerkleTreePairShape = z.object({
  partitionId: PartitionId,
  node1: NodeId,
  node2: NodeId,
  isEqual: z.boolean(),
  /** The levels of the trees, from the root down. The children of branch i are 2i and 2i + 1 in the next level. */
  levels: z.array(
    z.array(
      z.object({
        from: Counter,
        to: Counter,
        digest1: z.string(),
        digest2: z.string(),
        records1: z.int(),
        records2: z.int(),
        /** Whether the replicas differ in this range. Writes in flight change the digests, but do not count. */
        differs: z.boolean(),
      }),
    ),
  ),
  /** Whether the last of `levels` cannot be split further. */
  isBottom: z.boolean(),
  missingOnNode1: z.int(),
  missingOnNode2: z.int(),
  isExact: z.boolean(),
  /**
   * The first 100 differing records, or up to 1,000 of a single leaf. If `missingOn` is absent, both replicas have the
   * version, with different contents.
   */
  records: z.array(z.object({ version: VersionText, missingOn: NodeId.optional() })),
  /** The size of the digests and record hashes that were compared, for the replica that supplied more. */
  bytesExchanged: z.int(),
  /** The uncompressed size of the larger replica. */
  partitionBytes: z.int(),
  durationMs: z.number(),
});
/** The Merkle trees of two replicas, side by side. */
export type MerkleTreePair = z.infer<typeof MerkleTreePairShape>;
