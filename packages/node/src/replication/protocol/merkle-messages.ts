/** What the Merkle trees of a partition say, alone and side by side. */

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
  /** Ranges of counters, both ends included. */
  readonly differences: { readonly from: number; readonly to: number }[];
  readonly missingOnNode1: number;
  readonly missingOnNode2: number;
  readonly bytesExchanged: number;
  readonly durationMs: number;
}

/** The root of a replica's tree; a partition that is not there is an empty one. */
export interface TreeView {
  readonly rootHash: string;
  readonly head: number;
  readonly known: boolean;
}
