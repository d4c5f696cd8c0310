/** Shorter text is cheaper to send as it is. */
const CHARS_MIN = 16 * 1024;

/** Encodes long text, which would otherwise wait for a slow reader on the heap, at up to two bytes a character. */
export function offHeap(text: string): string | Buffer {
  return text.length < CHARS_MIN ? text : Buffer.from(text);
}
