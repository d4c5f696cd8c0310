let last: DataView | undefined;

/**
 * A view that begins where the bytes do. LMDB hands out one buffer for all fast reads, with another `length` each time: they
 * share a view, which reaches beyond that length. A new one would cost a fifth of a look-up.
 */
export function viewOf(bytes: Uint8Array): DataView {
  if (last?.buffer !== bytes.buffer || last.byteOffset !== bytes.byteOffset)
    last = new DataView(bytes.buffer, bytes.byteOffset);
  return last;
}
