/** Builds a node's Merkle trees, and compares them with a peer's. */

import type { MerkleOptions } from '@mendlog/core';
import { MendlogError } from '@mendlog/core';
import type { Caller } from '@mendlog/core/quorum';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { MerkleBuild } from '../../protocol/merkle-messages.ts';
import { type ComparisonParts, compareWithPeer, type ListedComparison } from './compare.ts';

export type MerkleServiceParts = ComparisonParts & CommonParts<'kernel' | 'metrics'>;

export class MerkleService {
  readonly #parts: MerkleServiceParts;

  constructor(parts: MerkleServiceParts) {
    this.#parts = parts;
  }

  get state(): MerkleOptions & { readonly kernel: string; readonly cachedTrees: number } {
    const { kernel, trees } = this.#parts;
    return { kernel: kernel.kind, cachedTrees: trees.cachedTrees, ...trees.options };
  }

  /** Builds the tree of the local replica. Throws NOT_FOUND. */
  build(partition: string): MerkleBuild {
    const { runtime, exists, store, peers, trees } = this.#parts;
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

  /** Compares the local replica with one peer. */
  compare(partition: string, other: string, caller: Caller): Promise<ListedComparison> {
    this.#parts.metrics.compared(1);
    return compareWithPeer(this.#parts, { partition, other }, caller);
  }
}
