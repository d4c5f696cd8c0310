import { asBuffer } from '@mendlog/transport/as-buffer';

/** Encodes the bytes from `start` to `end` as a string with the same sort order. */
export function textOfKey(bytes: Uint8Array, start: number, end: number): string {
  return asBuffer(bytes).toString('latin1', start, end);
}
