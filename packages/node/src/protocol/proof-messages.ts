/** What nodes tell each other, and their callers, about whether replicas are equal. */
import type { Matched, NodeLoss } from '@mendlog/core/repair';
import { z } from 'zod';
import { LossShape } from './loss-messages.js';
import { Counter, NodeId, PartitionId, Unreachable, VersionText } from './schemas.js';

/** Why a replica cannot be shown to equal the others. */
const Problem = z.enum(['down', 'unresponsive', 'disk stalled', 'recovering', 'corrupt', 'too busy']);
export type ReplicaProblem = z.infer<typeof Problem>;

export interface ProofReport {
  /** Applies to all of the node's partitions. */
  readonly problem: ReplicaProblem | undefined;
  /** The partitions with corrupt or lost records, or with blocks in a damaged file that are not checked yet. */
  readonly corrupt: readonly string[];
  /** The losses that await an operator, and those that were just closed. */
  readonly losses?: readonly NodeLoss[];
  /** `nodes` are those that its divergence detector compares. */
  readonly matched?: (Matched & { readonly nodes: readonly string[] }) | undefined;
  /** When its last complete scrub began; 0 for never. */
  readonly scrubbedAtMs: number;
}

/** Continues a node's part in a deep verification. */
export interface ScanRequest {
  readonly id: string;
  readonly partitionId?: string | undefined;
  readonly within?: string | undefined;
  /** 0 is no limit. */
  readonly bytesPerSecondMax: number;
}

const DeepProgressShape = z.object({
  /** The records that have been read, and those to read. Each replica counts. */
  records: z.int(),
  totalRecords: z.int(),
  /** The uncompressed size of the records that were read, and of their index. */
  bytes: z.int(),
  /** The records that were corrupt when they were read. Those of which a replica has an intact copy are replaced. */
  corruptRecords: z.int(),
  /** The records that are still corrupt at the end, including those of an acknowledged loss. */
  unreadableRecords: z.int(),
});
/** How far a deep verification has got. */
export type DeepProgress = z.infer<typeof DeepProgressShape>;

export interface ScanProgress extends DeepProgress {
  /** The node has read everything, and repaired what it can. */
  readonly isDone: boolean;
}

/** What one replica knows of a partition. A time of 0 means never. */
export interface PartitionProof {
  readonly partition: string;
  readonly verifiedAtMs: number;
  readonly scrubbedAtMs: number;
  readonly isCurrent: boolean;
}

const TimeOrNever = z.string().nullable();

export const ProofStatusShape = z.object({
  total: z.int(),
  /** The number of partitions that are not current. */
  stale: z.int(),
  neverVerified: z.int(),
  neverScrubbed: z.int(),
  /** Null if any partition has no such time, or there are no partitions. */
  oldestVerifiedAt: TimeOrNever,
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
    }),
  ),
  next: z.string().optional(),
  unreachable: Unreachable,
});
/** When partitions were last verified and scrubbed. */
export type ProofStatus = z.infer<typeof ProofStatusShape>;

export const VerificationShape = z.object({
  /** Every replica was compared, none differs, and no loss awaits an operator. */
  isEqual: z.boolean(),
  total: z.int(),
  differing: z.int(),
  /** The number of partitions in which a replica has a problem. */
  uncompared: z.int(),
  startedAt: z.string(),
  durationMs: z.number(),
  nodes: z.array(z.object({ node: NodeId, problem: Problem })),
  /** The unacknowledged losses that may concern these partitions. Absent if there are none. */
  losses: z.array(LossShape).optional(),
  deep: DeepProgressShape.optional(),
  /** Present while a deep verification is still reading, and has compared nothing. Repeat the call with it as `cursor`. */
  next: z.string().optional(),
  /** The partitions that differ or are uncompared, with the most missing records first. */
  partitions: z.array(
    z.object({
      partitionId: PartitionId,
      /** False if there are too many differences to count them all. */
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
  /** From the root down. The children of branch i are 2i and 2i + 1. */
  levels: z.array(
    z.array(
      z.object({
        from: Counter,
        to: Counter,
        digest1: z.string(),
        digest2: z.string(),
        records1: z.int(),
        records2: z.int(),
        /** Writes in flight change the digests, but are no difference. */
        differs: z.boolean(),
      }),
    ),
  ),
  /** The last level cannot be split further. */
  isBottom: z.boolean(),
  missingOnNode1: z.int(),
  missingOnNode2: z.int(),
  isExact: z.boolean(),
  /** The first 100 differing records. Without `missingOn`, both have the version, with different contents. */
  records: z.array(z.object({ version: VersionText, missingOn: NodeId.optional() })),
  /** The digests and record hashes that one replica supplied for the comparison; the larger of the two. */
  bytesExchanged: z.int(),
  /** The uncompressed size of the larger replica. */
  partitionBytes: z.int(),
  durationMs: z.number(),
});
/** The Merkle trees of two replicas, side by side. */
export type MerkleTreePair = z.infer<typeof MerkleTreePairShape>;
