/** Both ends of the request that compares fingerprints (formats/fingerprint.ts) with a peer. */

import type { FingerprintSource, Store } from '@mendlog/core';
import type { ReplicaVerdict } from '@mendlog/core/repair';
import { asBuffer } from '@mendlog/transport/as-buffer';

export const FINGERPRINT_BYTES = 6;

/** A partition's state at one moment. */
export interface Sample {
  readonly partition: string;
  readonly fingerprint: number;
  /** Set for a partition that has mismatched before. */
  readonly suspect?: { readonly watermarks: Watermarks; readonly previous: number | undefined };
}

type Watermarks = readonly [trimmedTo: number, purgedTo: number, isTrimming: boolean];

export interface FingerprintRequest {
  readonly fingerprints: Uint8Array;
  readonly suspects: string[];
}

export interface FingerprintResponse {
  /** The fingerprints that the replica has not had. */
  readonly unknown: Uint8Array;
  /** For each suspect; null during a purge. */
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
  store: Store,
  source: FingerprintSource,
  request: FingerprintRequest,
): FingerprintResponse {
  return {
    unknown: pack([...source.unknown(unpack(request.fingerprints))]),
    watermarks: request.suspects.map((partition) =>
      source.current(partition) === undefined ? null : watermarksOf(store, partition),
    ),
  };
}

/** One verdict for each sample. */
export function verdictsOf(samples: readonly Sample[], response: FingerprintResponse): ReplicaVerdict[] {
  const unknown = new Set(unpack(response.unknown));
  let suspects = 0;
  return samples.map(({ fingerprint, suspect }): ReplicaVerdict => {
    const remote = suspect && response.watermarks[suspects++];
    // If this replica is empty, the peer reports what it has in addition.
    if (fingerprint === 0 || !unknown.has(fingerprint)) return { is: 'equal' };
    if (suspect === undefined) return { is: 'different' };
    if (suspect.previous !== undefined && !unknown.has(suspect.previous)) return { is: 'lagging' };
    if (remote === undefined || remote === null) return { is: 'unknown' };
    const local = suspect.watermarks;
    if (local[0] === remote[0] && local[1] === remote[1]) return { is: 'different' };
    // The coordinator of a trim waits for the other replicas before it trims its own.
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
