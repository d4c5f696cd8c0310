/** The arithmetic of partition fingerprints, on which all storage engines must agree. */
import { createHash } from 'node:crypto';

const FINGERPRINT_MODULUS = 2 ** 48;
/** Covers how far a replica can be ahead of a peer's request. */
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

/** Record hashes are keyed by partition, so the name is only hashed if there are watermarks. */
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

export function add48(a: number, b: number): number {
  return a + b < FINGERPRINT_MODULUS ? a + b : a + b - FINGERPRINT_MODULUS;
}

/** Little-endian, as the lanes of a digest row are. */
export function low48(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (let i = 5; i >= 0; i--) value = value * 256 + (bytes[at + i] as number);
  return value;
}
