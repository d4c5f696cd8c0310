/** Encodes keys as namespace-prefixed strings that sort like their bytes and can be used in maps. */
import { APPEND_NAMESPACE, frameKeyAt, LIMITS } from '@mendlog/core';
import { asBuffer } from '../../common/as-buffer.js';

/** Encodes the bytes from `start` to `end` as a string with the same sort order. */
export function textOfKey(bytes: Uint8Array, start: number, end: number): string {
  return asBuffer(bytes).toString('latin1', start, end);
}

/**
 * Returns the key string and attempt of the keyed frame at `start`. For a corrupt frame the key is arbitrary,
 * but within the length limit.
 */
export function keyOfFrame(bytes: Uint8Array, start = 0): { key: string; attempt: number } {
  const { namespace, from, to, attempt } = frameKeyAt(bytes, start);
  const end = Math.min(to, from + LIMITS.keyBytesMax);
  return { key: String.fromCharCode(namespace) + textOfKey(bytes, from, end), attempt };
}

export function isAppendKey(key: string): boolean {
  return key.charCodeAt(0) === APPEND_NAMESPACE;
}

/** Whether this is an append key above the highest one seen, which no record can hold yet. */
export function isAboveAppends(key: string, highest: string): boolean {
  return isAppendKey(key) && key > highest;
}
