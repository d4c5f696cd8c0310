/**
 * Caches a DataView of the last buffer used. A message's groups usually share one buffer, and creating a view
 * costs more than the reads made through it. The cache keeps that buffer alive.
 */

export class BufferViews {
  #last: { readonly buffer: ArrayBufferLike; readonly view: DataView } | undefined;

  /** Returns a view of the whole buffer behind `bytes`, in which those bytes start at `bytes.byteOffset`. */
  of({ bytes: { buffer } }: { readonly bytes: Uint8Array }): DataView {
    if (this.#last?.buffer !== buffer) this.#last = { buffer, view: new DataView(buffer) };
    return this.#last.view;
  }
}
