/**
 * The claims of retried appends that were trimmed. Replicas store and exchange them, so that records from
 * earlier attempts stay superseded on every replica.
 *
 *   per claim 33 bytes, ascending by key, each key once: append key 16 | attempt u8 | version 16
 */

import { compareBytes, equalBytes } from '../common/bytes.ts';
import { LIMITS } from '../common/limits.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import { APPEND_KEY_BYTES, compareClaims, type KeyClaim } from '../record/record-key.ts';
import { readVersion, VERSION_BYTES, writeVersion } from '../record/versions-and-ids.ts';

export interface AppendClaim extends KeyClaim {
  /** The append key, without its namespace. */
  readonly id: Uint8Array;
}

const VERSION_AT = APPEND_KEY_BYTES + 1;
const CLAIM_BYTES = VERSION_AT + VERSION_BYTES;

/** Encodes claims. Keeps each key's highest claim, for the LIMITS.retriedAppendsMax highest (usually latest) keys. */
export function packAppendClaims(claims: readonly AppendClaim[]): Uint8Array {
  const sorted = [...claims].sort((a, b) => compareBytes(a.id, b.id) || compareClaims(a, b));
  const last = sorted.filter((claim, i) => !equalBytes(claim.id, sorted[i + 1]?.id));
  const kept = last.slice(-LIMITS.retriedAppendsMax);
  const packed = new Uint8Array(kept.length * CLAIM_BYTES);
  const view = new DataView(packed.buffer);
  for (const [i, { id, attempt, version }] of kept.entries()) {
    const at = i * CLAIM_BYTES;
    packed.set(id, at);
    packed[at + APPEND_KEY_BYTES] = attempt;
    writeVersion(view, at + VERSION_AT, version);
  }
  return packed;
}

/** Decodes the output of packAppendClaims(). Throws MALFORMED for invalid input. */
export function unpackAppendClaims(packed: Uint8Array): AppendClaim[] {
  if (packed.length % CLAIM_BYTES !== 0)
    throw new MendlogError('MALFORMED', 'a list of append claims is truncated');
  return Array.from({ length: packed.length / CLAIM_BYTES }, (_, i) => claimAt(packed, i));
}

/** Merges two packed lists. Throws MALFORMED. */
export function mergeAppendClaims(a: Uint8Array, b: Uint8Array): Uint8Array {
  return packAppendClaims([...unpackAppendClaims(a), ...unpackAppendClaims(b)]);
}

/** Finds the claim on an append key, given without its namespace. */
export function findAppendClaim(packed: Uint8Array, id: Uint8Array): AppendClaim | undefined {
  let from = 0;
  for (let to = packed.length / CLAIM_BYTES; from < to;) {
    const middle = Math.floor((from + to) / 2);
    const claim = claimAt(packed, middle);
    const order = compareBytes(claim.id, id);
    if (order === 0) return claim;
    if (order < 0) from = middle + 1;
    else to = middle;
  }
  return undefined;
}

function claimAt(packed: Uint8Array, place: number): AppendClaim {
  const at = place * CLAIM_BYTES;
  const view = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  return {
    id: packed.subarray(at, at + APPEND_KEY_BYTES),
    attempt: packed[at + APPEND_KEY_BYTES] as number,
    version: readVersion(view, at + VERSION_AT),
  };
}
