/**
 * Builds, serves and evaluates the request that compares partition fingerprints with a peer. A fingerprint is a 48-bit
 * hash of a partition's records and watermarks (storage/src/formats/fingerprint.ts).
 */

import type { FingerprintSource, Store } from '@mendlog/core';
import type { ReplicaVerdict } from '@mendlog/core/repair';
import { asBuffer } from '@mendlog/transport/as-buffer';

export const FINGERPRINT_BYTES = 6;

/** A partition's state at one moment. */
export interface Sample {
  readonly partition: string;
  readonly fingerprint: number;
  /**
   * Set if the partition has mismatched before: its local watermarks, and an earlier fingerprint, which shows whether
   * the peer is only lagging.
   */
  readonly suspect?: { readonly watermarks: Watermarks; readonly previous: number | undefined };
}

type Watermarks = readonly [trimmedTo: number, purgedTo: number, isTrimming: boolean];

export interface FingerprintRequest {
  readonly fingerprints: Uint8Array;
  readonly suspects: string[];
}

export interface FingerprintResponse {
  /** The requested fingerprints that none of the replica's partitions has or recently had. */
  readonly unknown: Uint8Array;
  /** The replica's watermarks for each partition in the request's `suspects`; null during a purge. */
  readonly watermarks: readonly (Watermarks | null)[];
}

export function watermarksOf(store: Store, partition: string): Watermarks {
  const { trimmedTo = 0, purgedTo = 0, cleanedTo = 0 } = store.summary(partition) ?? {};
  return [trimmedTo, purgedTo, cleanedTo < trimmedTo];
}

export function fingerprintRequest(samples: readonly Sample[]): FingerprintRequest {
  const suspects = samples.filter(({ suspect }) => suspect !== undefined);
  const previous = suspects.flatMap(({ suspect }) => suspect?.previous ?? []);
  return {
    fingerprints: pack([...samples.map(({ fingerprint }) => fingerprint), ...previous]),
    suspects: suspects.map(({ partition }) => partition),
  };
}

export function fingerprintResponse(
  { store, source }: { readonly store: Store; readonly source: FingerprintSource },
  request: FingerprintRequest,
  isCurrent: (fingerprint: number) => boolean,
): FingerprintResponse {
  const others = unpack(request.fingerprints).filter((fingerprint) => !isCurrent(fingerprint));
  return {
    unknown: pack([...source.unknown(others)]),
    watermarks: request.suspects.map((partition) =>
      source.current(partition) === undefined ? null : watermarksOf(store, partition),
    ),
  };
}

/** Decides from the peer's response how each sampled partition compares. Returns one verdict per sample, in order. */
export function verdictsOf(samples: readonly Sample[], response: FingerprintResponse): ReplicaVerdict[] {
  const unknown = new Set(unpack(response.unknown));
  let suspects = 0;
  return samples.map(({ fingerprint, suspect }): ReplicaVerdict => {
    const remote = suspect && response.watermarks[suspects++];
    // An empty partition (fingerprint 0) counts as equal: if the peer has records, its own check finds the difference.
    if (fingerprint === 0 || !unknown.has(fingerprint)) return { is: 'equal' };
    if (suspect === undefined) return { is: 'different' };
    if (suspect.previous !== undefined && !unknown.has(suspect.previous)) return { is: 'lagging' };
    if (remote === undefined || remote === null) return { is: 'unknown' };
    const local = suspect.watermarks;
    if (local[0] === remote[0] && local[1] === remote[1]) return { is: 'different' };
    // Watermarks may differ while a trim is in progress, since its coordinator trims its own replica after the others.
    if (local[2] || remote[2]) return { is: 'unknown' };
    return {
      is: 'other watermarks',
      lower: `${Math.min(local[0], remote[0])} ${Math.min(local[1], remote[1])}`,
    };
  });
}

function pack(fingerprints: readonly number[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(fingerprints.length * FINGERPRINT_BYTES);
  for (const [i, value] of fingerprints.entries())
    bytes.writeUIntLE(value, i * FINGERPRINT_BYTES, FINGERPRINT_BYTES);
  return bytes;
}

function unpack(packed: Uint8Array): number[] {
  const bytes = asBuffer(packed);
  return Array.from({ length: bytes.length / FINGERPRINT_BYTES }, (_, i) =>
    bytes.readUIntLE(i * FINGERPRINT_BYTES, FINGERPRINT_BYTES),
  );
}
