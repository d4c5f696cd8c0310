/**
 * The wire format of key states: each key's current record on a replica, without its value.
 *
 *   per key 34 bytes: state u8 | attempt u8 | version 16 | tag 16
 *
 * "Absent" counts toward a quorum. "Unknown" (the key's record is corrupt) and "no vote" (the replica is
 * recovering and may lack acknowledged writes) do not.
 */
import { TAG_BYTES } from '../digest/kernel.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import { compareClaims, type KeyClaim } from '../record/record-key.ts';
import { readVersion, VERSION_BYTES, writeVersion } from '../record/versions-and-ids.ts';
import { compareTags } from './listing.ts';

/** Offsets of the version and the record hash in an encoded key state. */
const CLAIM_VERSION_AT = 2;
const CLAIM_TAG_AT = CLAIM_VERSION_AT + VERSION_BYTES;
export const KEY_CLAIM_BYTES = CLAIM_TAG_AT + TAG_BYTES;

export interface KeyHolding extends KeyClaim {
  readonly tag: Uint8Array;
}

export type KeyState = KeyHolding | 'absent' | 'unknown' | 'no vote';

/** A state's index is its wire value. */
const STATES = ['absent', 'unknown', 'held', 'no vote'] as const;

export function packKeyStates(states: readonly KeyState[]): Uint8Array {
  const packed = new Uint8Array(states.length * KEY_CLAIM_BYTES);
  const view = new DataView(packed.buffer);
  for (let i = 0, at = 0; i < states.length; i++, at += KEY_CLAIM_BYTES) {
    const state = states[i] as KeyState;
    if (typeof state === 'string') {
      packed[at] = STATES.indexOf(state);
      continue;
    }
    packed[at] = STATES.indexOf('held');
    packed[at + 1] = state.attempt;
    writeVersion(view, at + CLAIM_VERSION_AT, state.version);
    packed.set(state.tag, at + CLAIM_TAG_AT);
  }
  return packed;
}

/** Throws MALFORMED unless `packed` holds exactly `keys` valid states. */
export function unpackKeyStates(packed: Uint8Array, keys: number): KeyState[] {
  if (packed.length !== keys * KEY_CLAIM_BYTES)
    throw new MendlogError('MALFORMED', `the states of ${keys} keys have the wrong length`);
  const view = new DataView(packed.buffer, packed.byteOffset, packed.length);
  const states: KeyState[] = [];
  for (let at = 0; at < packed.length; at += KEY_CLAIM_BYTES) {
    const state = STATES[packed[at] as number];
    if (state === undefined) throw new MendlogError('MALFORMED', 'a key has an unknown state');
    if (state !== 'held') states.push(state);
    else
      states.push({
        attempt: packed[at + 1] as number,
        version: readVersion(view, at + CLAIM_VERSION_AT),
        tag: packed.subarray(at + CLAIM_TAG_AT, at + KEY_CLAIM_BYTES),
      });
  }
  return states;
}

/** Compares two records of one key; positive if `a` wins. Between records of the same version, the higher hash wins. */
export function compareHoldings(a: KeyHolding, b: KeyHolding): number {
  return compareClaims(a, b) || compareTags(a.tag, b.tag);
}
