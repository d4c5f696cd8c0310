/** The length from which text is encoded. Shorter text is cheaper to send as a string. */
const CHARS_MIN = 16 * 1024;

/**
 * Converts long text to a Buffer, which is outside the heap. As a string, it would stay on the heap, at up to two bytes
 * per character, until a slow reader has received it.
 */
export function offHeap(text: string): string | Buffer {
  return text.length < CHARS_MIN ? text : Buffer.from(text);
}
