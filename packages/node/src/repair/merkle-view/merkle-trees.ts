/**
 * The Merkle trees of this replica, built from the digest rows and cached until their partition changes. A
 * partition's root row is the sum of all its record hashes, so a cached tree is valid while that row matches,
 * and writes never have to invalidate the cache.
 */
import {
  DIGEST_LAYOUT,
  type DigestKernel,
  digestSegmentsPerLeaf,
  KEY_BYTES,
  lruCache,
  type MerkleOptions,
  ROW_BYTES,
  type Store,
} from '@mendlog/core';
import { partitionTreeKey } from '@mendlog/merkle';

export interface MerkleTree {
  readonly rootHash: Uint8Array;
  readonly leafCount: number;
  readonly recordCount: number;
  readonly cached: boolean;
}

interface CachedTree {
  readonly rootRow: Uint8Array;
  readonly segmentsPerLeaf: number;
  readonly rootHash: Uint8Array;
}

const EMPTY_ROW = new Uint8Array(ROW_BYTES);
const CACHED_TREES_MAX = 1024;
const ROWS_PER_READ = 16_384;

export class MerkleTrees {
  readonly options: MerkleOptions;
  readonly #store: Store;
  readonly #kernel: DigestKernel;
  readonly #secret: Uint8Array;
  readonly #cache = lruCache<string, CachedTree>(CACHED_TREES_MAX);

  constructor(parts: { store: Store; kernel: DigestKernel; secret: Uint8Array; options: MerkleOptions }) {
    this.options = parts.options;
    this.#store = parts.store;
    this.#kernel = parts.kernel;
    this.#secret = parts.secret;
  }

  get cachedTrees(): number {
    return this.#cache.size;
  }

  /**
   * Builds a partition's tree, extended to counter `reach` if that is beyond its head, so that it can be
   * compared with another replica's. A missing partition counts as empty.
   */
  build(partition: string, reach = 0): MerkleTree {
    const summary = this.#store.summary(partition) ?? { head: 0, records: 0, root: EMPTY_ROW };
    const segmentsPerLeaf = digestSegmentsPerLeaf(this.options, Math.max(reach, summary.head));
    const shape = { leafCount: 2 ** this.options.depth, recordCount: summary.records };
    const known = this.#cache.get(partition);
    if (known?.segmentsPerLeaf === segmentsPerLeaf && Buffer.compare(known.rootRow, summary.root) === 0)
      return { ...shape, rootHash: known.rootHash, cached: true };
    const rootHash = this.#hash(partition, summary.head, segmentsPerLeaf);
    this.#cache.set(partition, { rootRow: summary.root, segmentsPerLeaf, rootHash });
    return { ...shape, rootHash, cached: false };
  }

  #hash(partition: string, head: number, segmentsPerLeaf: number): Uint8Array {
    const { depth } = this.options;
    const leaves = 2 ** depth;
    const leafRows = new Uint8Array(leaves * ROW_BYTES);
    const segments = Math.floor(head / DIGEST_LAYOUT.segmentSize) + 1;
    for (let from = 0; from < segments; from += ROWS_PER_READ) {
      const rows = this.#store.rows(partition, 0, [{ from, to: from + ROWS_PER_READ - 1 }]);
      this.#kernel.foldRows(rows, segmentsPerLeaf, leafRows);
    }
    const nodes = new Uint8Array((2 * leaves - 1) * KEY_BYTES);
    this.#kernel.merkleTree(partitionTreeKey(this.#kernel, this.#secret, partition), leafRows, depth, nodes);
    return nodes.slice(0, KEY_BYTES);
  }
}
