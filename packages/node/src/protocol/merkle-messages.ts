/** The results of building and comparing a partition's Merkle trees. */

export interface MerkleBuild {
  readonly partitionId: string;
  readonly node: string;
  readonly rootHash: string;
  readonly depth: number;
  readonly segmentSize: number;
  readonly leafCount: number;
  readonly recordCount: number;
  readonly cached: boolean;
  readonly durationMs: number;
}

export interface MerkleComparison {
  readonly partitionId: string;
  readonly consistent: boolean;
  readonly root1: string;
  readonly root2: string;
  /**
   * The counter ranges in which the replicas differ, both ends included. If there are too many, the last one covers the
   * rest.
   */
  readonly differences: { readonly from: number; readonly to: number }[];
  readonly missingOnNode1: number;
  readonly missingOnNode2: number;
  readonly bytesExchanged: number;
  readonly durationMs: number;
}

/** The root of a replica's tree. A missing partition counts as empty. */
export interface TreeView {
  readonly rootHash: string;
  readonly head: number;
  readonly known: boolean;
}
