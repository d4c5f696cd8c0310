/** The results of building and comparing a partition's Merkle trees. */
import { z } from 'zod';
import { Counter, NodeId, PartitionId } from './schemas.ts';

export const MerkleBuild = z.object({
  partitionId: PartitionId,
  node: NodeId,
  rootHash: z.string(),
  depth: z.int(),
  segmentSize: z.int(),
  leafCount: z.int(),
  recordCount: z.int(),
  cached: z.boolean(),
  durationMs: z.number(),
});
export type MerkleBuild = z.infer<typeof MerkleBuild>;

export const MerkleComparison = z.object({
  partitionId: PartitionId,
  consistent: z.boolean(),
  root1: z.string(),
  root2: z.string(),
  /**
   * The counter ranges in which the replicas differ, both ends included. If there are too many, the last one covers the
   * rest.
   */
  differences: z.array(z.object({ from: Counter, to: Counter })),
  missingOnNode1: z.int(),
  missingOnNode2: z.int(),
  bytesExchanged: z.int(),
  durationMs: z.number(),
});
export type MerkleComparison = z.infer<typeof MerkleComparison>;

/** The root of a replica's tree. A missing partition counts as empty. */
export interface TreeView {
  readonly rootHash: string;
  readonly head: number;
  readonly known: boolean;
}
