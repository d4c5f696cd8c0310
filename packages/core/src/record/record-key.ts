/**
 * Record keys. A partition keeps only one record per key.
 *
 *   put key     text of 1 to 1,024 bytes; the highest version wins
 *   append key  16 bytes, chosen by the client; the highest attempt wins, then the highest version
 *
 * The two kinds have separate namespaces, so a put never conflicts with an append. An encoded key is a
 * namespace byte followed by the key's bytes, so keys sort bytewise.
 */

import { LIMITS } from '../common/limits.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import { compareVersions, type Version } from './versions-and-ids.ts';

export type RecordKey = Uint8Array;

export const PUT_NAMESPACE = 1;
export const APPEND_NAMESPACE = 2;
export const APPEND_KEY_BYTES = 16;

// Global in Node.js and browsers, but TypeScript only declares them along with a whole platform's types.
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new (
  encoding: 'utf-8',
  options: { fatal: boolean; ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
// By default a byte order mark is dropped, which would make two different keys equal.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Encodes text as a put key. Throws BAD_REQUEST for an invalid key. */
export function putKey(text: string): RecordKey {
  return asciiKey(text) ?? encodedKey(text);
}

/** Fast path for ASCII keys. Returns undefined for non-ASCII or invalid keys. */
function asciiKey(text: string): RecordKey | undefined {
  const { length } = text;
  if (length === 0 || length > LIMITS.keyBytesMax) return undefined;
  const key = new Uint8Array(1 + length);
  key[0] = PUT_NAMESPACE;
  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x80) return undefined;
    key[1 + i] = code;
  }
  return key;
}

function encodedKey(text: string): RecordKey {
  const bytes = encoder.encode(text);
  // A lone surrogate is encoded as a replacement character, which would make different keys equal.
  if (bytes.length === 0 || bytes.length > LIMITS.keyBytesMax || /\p{Surrogate}/u.test(text)) {
    throw new MendlogError('BAD_REQUEST', `a key must be 1 to ${LIMITS.keyBytesMax} bytes of valid UTF-8`);
  }
  return inNamespace(PUT_NAMESPACE, bytes);
}

/** Encodes an append ID as a key. Throws BAD_REQUEST unless `id` is 16 bytes long. */
export function appendKey(id: Uint8Array): RecordKey {
  if (id.length !== APPEND_KEY_BYTES)
    throw new MendlogError(
      'BAD_REQUEST',
      `an append key must be ${APPEND_KEY_BYTES} bytes, not ${id.length}`,
    );
  return inNamespace(APPEND_NAMESPACE, id);
}

/** Throws BAD_REQUEST for an invalid encoded key, which a store may be unable to look up. */
export function checkRecordKey(key: RecordKey): void {
  const bytes = key.length - 1;
  const isKey =
    (key[0] === PUT_NAMESPACE && bytes >= 1 && bytes <= LIMITS.keyBytesMax) ||
    (key[0] === APPEND_NAMESPACE && bytes === APPEND_KEY_BYTES);
  if (!isKey) throw new MendlogError('BAD_REQUEST', 'invalid key: not a put key or an append key');
}

/** Decodes a put key's bytes, given without the namespace. Throws MALFORMED. */
export function keyText(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch (cause) {
    throw new MendlogError('MALFORMED', 'a key is not UTF-8', { cause });
  }
}

export function inNamespace(namespace: number, bytes: Uint8Array): RecordKey {
  const key = new Uint8Array(1 + bytes.length);
  key[0] = namespace;
  key.set(bytes, 1);
  return key;
}

/** A record's claim on its key: the fields that decide which of the key's records wins. */
export interface KeyClaim {
  /** The number of the attempt that wrote the record; 0 for a put. */
  readonly attempt: number;
  readonly version: Version;
}

/** Compares two claims on a key by attempt, then by version. Positive if `a` wins. */
export function compareClaims(a: KeyClaim, b: KeyClaim): number {
  // @mutation attempts-by-version
  return a.attempt === b.attempt ? compareVersions(a.version, b.version) : a.attempt - b.attempt;
}
