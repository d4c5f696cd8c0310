/**
 * Which counters each leaf of the Merkle tree view covers. That binary tree is only shown to operators, by the
 * `merkle` calls. Repair compares the digest tree of layout.ts.
 *
 * The tree is built from the digest rows, without touching a record: a Merkle segment is a whole number
 * of digest segments, and at depth d each of the 2^d leaves covers the same power-of-two number of
 * Merkle segments, the smallest with which the leaves reach the partition's head. Two trees are
 * comparable when they were built to reach the same counter.
 */
import { MendlogError } from '../errors/mendlog-error.ts';
import { DIGEST_LAYOUT } from './layout.ts';

export interface MerkleOptions {
  readonly depth: number;
  /** Counters per Merkle segment. Must be a multiple of the digest segment size, 250. */
  readonly segmentSize: number;
}

export const MERKLE_DEFAULT: MerkleOptions = { depth: 10, segmentSize: 1000 };

/** The deepest Merkle tree that is built: 2^20 leaves, whose nodes take 64 MiB. */
export const MERKLE_DEPTH_MAX = 20;

/** Throws BAD_CONFIG for invalid options. */
export function checkMerkleOptions({ depth, segmentSize }: MerkleOptions): void {
  if (!Number.isInteger(depth) || depth < 0 || depth > MERKLE_DEPTH_MAX) {
    throw new MendlogError(
      'BAD_CONFIG',
      `merkle.depth is ${depth}: expected an integer from 0 to ${MERKLE_DEPTH_MAX}`,
    );
  }
  if (!Number.isInteger(segmentSize) || segmentSize <= 0 || segmentSize % DIGEST_LAYOUT.segmentSize !== 0) {
    throw new MendlogError(
      'BAD_CONFIG',
      `merkle.segmentSize is ${segmentSize}: expected a multiple of ${DIGEST_LAYOUT.segmentSize}`,
    );
  }
}

/** How many digest segments one leaf covers, so that the leaves together reach `counter`. */
export function digestSegmentsPerLeaf({ depth, segmentSize }: MerkleOptions, counter: number): number {
  const leaves = 2 ** depth;
  let perLeaf = segmentSize / DIGEST_LAYOUT.segmentSize;
  while (perLeaf * leaves * DIGEST_LAYOUT.segmentSize <= counter) perLeaf *= 2;
  return perLeaf;
}
