import { asBuffer } from '@mendlog/transport/as-buffer';

let last: DataView | undefined;

/**
 * Returns a DataView that starts at `bytes`. LMDB returns the same buffer for all fast reads and only changes
 * its `length`, so they share one view, which extends past that length. A new view would cost a fifth of a
 * lookup.
 */
export function viewOf(bytes: Uint8Array): DataView {
  if (last?.buffer !== bytes.buffer || last.byteOffset !== bytes.byteOffset)
    last = new DataView(bytes.buffer, bytes.byteOffset);
  return last;
}

/** Encodes the bytes from `start` to `end` as a string with the same sort order. */
export function textOfKey(bytes: Uint8Array, start: number, end: number): string {
  return asBuffer(bytes).toString('latin1', start, end);
}
