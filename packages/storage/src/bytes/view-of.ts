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
