/** Builds a node's Merkle trees, and compares them with a peer's. */

import type { DigestKernel, Store } from '@mendlog/core';
import { MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Peers } from '../../peers/peers.js';
import type { ReplicationMetrics } from '../../ports/metrics.js';
import type { MerkleBuild, MerkleComparison } from '../../protocol/merkle-messages.js';
import { compareWithPeer } from './compare.js';
import type { MerkleTrees } from './merkle-trees.js';

export interface MerkleServiceParts {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly kernel: DigestKernel;
  readonly peers: Peers;
  readonly trees: MerkleTrees;
  readonly metrics: ReplicationMetrics;
  /** Whether the partition was created, even if it holds no records. */
  readonly exists: (partition: string) => boolean;
}

export interface MerkleService {
  /** Builds the tree of the local replica. Throws NOT_FOUND. */
  build(partition: string): MerkleBuild;
  /** Compares the local replica with one peer. */
  compare(partition: string, other: string): Promise<MerkleComparison>;
  readonly state: {
    readonly kernel: string;
    readonly cachedTrees: number;
    readonly depth: number;
    readonly segmentSize: number;
  };
}

export function createMerkleService(parts: MerkleServiceParts): MerkleService {
  const { runtime, exists, store, kernel, peers, trees, metrics } = parts;
  return {
    build: (partition) => buildHere(parts, partition),
    async compare(partition, other) {
      metrics.compared(1);
      const replicas = { runtime, exists, store, kernel, peer: peers.connectionTo(other) };
      return await compareWithPeer(trees, replicas, partition);
    },
    get state() {
      return { kernel: kernel.kind, cachedTrees: trees.cachedTrees, ...trees.options };
    },
  };
}

function buildHere(
  { runtime, exists, store, peers, trees }: MerkleServiceParts,
  partition: string,
): MerkleBuild {
  const startedMs = runtime.now();
  if ((store.summary(partition)?.records ?? 0) === 0 && !exists(partition))
    throw new MendlogError('NOT_FOUND', `${peers.self} has no partition ${partition}`);
  const { rootHash, ...shape } = trees.build(partition);
  return {
    partitionId: partition,
    node: peers.self,
    rootHash: Buffer.from(rootHash).toString('hex'),
    depth: trees.options.depth,
    segmentSize: trees.options.segmentSize,
    ...shape,
    durationMs: Math.round((runtime.now() - startedMs) * 1000) / 1000,
  };
}
