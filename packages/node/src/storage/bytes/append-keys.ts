/**
 * Compares append keys in place, inside frames. Clients generate them in time order, so a new key is usually
 * above all that the partition has seen, which proves without a lookup that no record holds it.
 */
import { APPEND_KEY_BYTES } from '@mendlog/core';

/** Compares the keys at these offsets bytewise. */
export function compareAppendKeys(a: Uint8Array, aAt: number, b: Uint8Array, bAt: number): number {
  for (let i = 0; i < APPEND_KEY_BYTES; i++) {
    const difference = (a[aAt + i] as number) - (b[bAt + i] as number);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Compares the key at an offset with a namespace-prefixed key string. The empty string sorts first. */
export function compareAppendKeyTo(bytes: Uint8Array, at: number, text: string): number {
  if (text === '') return 1;
  for (let i = 0; i < APPEND_KEY_BYTES; i++) {
    const difference = (bytes[at + i] as number) - text.charCodeAt(1 + i);
    if (difference !== 0) return difference;
  }
  return 0;
}
