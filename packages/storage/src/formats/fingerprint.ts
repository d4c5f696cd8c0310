/** The arithmetic of partition fingerprints, on which all storage engines must agree. */
import { createHash } from 'node:crypto';
import type { PartitionSummary } from '@mendlog/core';

const FINGERPRINT_MODULUS = 2 ** 48;
/**
 * The number of recent fingerprints to remember. It must cover the changes that a replica makes while a peer's request
 * is in flight.
 */
const RECENT_MAX = 32_768;

export class RecentFingerprints {
  readonly #ring: number[] = [];
  #added = 0;

  add(fingerprint: number): void {
    this.#ring[this.#added++ % RECENT_MAX] = fingerprint;
  }

  /** Returns the fingerprints that were not added recently. */
  unknown(fingerprints: Iterable<number>): Set<number> {
    const unknown = new Set(fingerprints);
    const oldest = Math.max(0, this.#added - RECENT_MAX);
    for (let at = this.#added - 1; at >= oldest && unknown.size > 0; at--)
      unknown.delete(this.#ring[at % RECENT_MAX] as number);
    return unknown;
  }
}

/**
 * Hashes a partition's name and watermarks for its fingerprint. Returns 0 without watermarks: the name is not needed
 * then, because record hashes are already keyed by partition.
 */
export function watermarkHash({
  name,
  trimmedTo,
  purgedTo,
  retriedTag,
}: {
  name: string;
  trimmedTo: number;
  purgedTo: number;
  retriedTag: Uint8Array;
}): number {
  if (trimmedTo === 0 && purgedTo === 0) return 0;
  return low48(
    createHash('sha256').update(`${name} ${trimmedTo} ${purgedTo} `).update(retriedTag).digest(),
    0,
  );
}

/** The fingerprint of a summary. It includes trimmed records that await removal. */
export function fingerprintOf({ partition, root, trimmedTo, purgedTo, retried }: PartitionSummary): number {
  return add48(low48(root, 0), watermarkHash({ name: partition, trimmedTo, purgedTo, retriedTag: retried }));
}

export function add48(a: number, b: number): number {
  return a + b < FINGERPRINT_MODULUS ? a + b : a + b - FINGERPRINT_MODULUS;
}

/** Reads a 48-bit number. It is little-endian, like the sums in a digest row. */
export function low48(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (let i = 5; i >= 0; i--) value = value * 256 + (bytes[at + i] as number);
  return value;
}
