/** Compares bytewise, with a prefix before what it begins. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) if (a[i] !== b[i]) return (a[i] as number) - (b[i] as number);
  return a.length - b.length;
}

/** Whether both are present and the same. */
export function equalBytes(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && compareBytes(a, b) === 0;
}

export function concat(...parts: Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let end = 0;
  for (const part of parts) {
    whole.set(part, end);
    end += part.length;
  }
  return whole;
}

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

const BYTES_MIN = 64 * 1024;
/** The share of its buffer that a view must cover, because keeping the view keeps the whole buffer. */
const SHARE_MIN = 7 / 8;

/**
 * The buffers that each hold one large message from the network. Nobody reuses one, and its records do not change once
 * they have their versions, so a store may keep them instead of a copy.
 */
const received = new WeakSet<ArrayBufferLike>();

export function noteReceived({ buffer, length }: Uint8Array): void {
  if (length >= BYTES_MIN && length === buffer.byteLength) received.add(buffer);
}

export function mayKeep({ buffer, length }: Uint8Array): boolean {
  return length >= BYTES_MIN && length >= SHARE_MIN * buffer.byteLength && received.has(buffer);
}
