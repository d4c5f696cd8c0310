/**
 * The buffers that each hold one large message from the network. Nobody reuses one, and its records do not change once
 * they have their versions, so a store may keep them instead of a copy.
 */

const BYTES_MIN = 64 * 1024;
/** The share of its buffer that a view must cover, because keeping the view keeps the whole buffer. */
const SHARE_MIN = 7 / 8;

const received = new WeakSet<ArrayBufferLike>();

export function noteReceived({ buffer, length }: Uint8Array): void {
  if (length >= BYTES_MIN && length === buffer.byteLength) received.add(buffer);
}

export function mayKeep({ buffer, length }: Uint8Array): boolean {
  return length >= BYTES_MIN && length >= SHARE_MIN * buffer.byteLength && received.has(buffer);
}
