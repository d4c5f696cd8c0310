let last: { readonly bytes: Uint8Array; readonly view: DataView } | undefined;

/**
 * A view that begins where the bytes do. LMDB hands out one buffer for all fast reads, with another `length` each time: they
 * share a view, which reaches beyond that length. A new one would cost a fifth of a look-up.
 */
export function viewOf(bytes: Uint8Array): DataView {
  if (last?.bytes !== bytes)
    last = { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength) };
  return last.view;
}
