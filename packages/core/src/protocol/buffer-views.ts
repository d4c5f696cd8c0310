/**
 * Views on the whole buffers in which groups lie. The groups of a message lie in one as a rule: then all of them have the
 * same view, since making one costs more than what is read with it. It holds on to
 * the buffer of the last one.
 */

export class BufferViews {
  #last: { readonly buffer: ArrayBufferLike; readonly view: DataView } | undefined;

  /** Its offsets are those of the buffer: a group begins at `byteOffset` of its bytes. */
  of({ bytes: { buffer } }: { readonly bytes: Uint8Array }): DataView {
    if (this.#last?.buffer !== buffer) this.#last = { buffer, view: new DataView(buffer) };
    return this.#last.view;
  }
}
