/**
 * Reuses the buffers of writes, because allocating and collecting one costs more than filling it. Sizes are
 * powers of two. A buffer that is never released is garbage collected.
 */

const BYTES_MIN = 256;
/** The idle bytes kept per buffer size, which is also the largest pooled size. A process keeps 13 MiB at most. */
const IDLE_BYTES_MAX = 1024 * 1024;

/** The idle buffers, indexed by the base-2 logarithm of their size. */
const idle = Array.from({ length: exponentOf(IDLE_BYTES_MAX) + 1 }, (): Uint8Array[] => []);

/** Returns a buffer of at least this size, with arbitrary contents. */
export function acquireBuffer(bytes: number): Uint8Array {
  if (bytes > IDLE_BYTES_MAX) return new Uint8Array(bytes);
  const exponent = exponentOf(bytes);
  return idle[exponent]?.pop() ?? new Uint8Array(1 << exponent);
}

/** Takes back a buffer from `acquireBuffer()`. Neither it nor a view of it may be used afterwards. */
export function releaseBuffer(buffer: Uint8Array): void {
  const buffers = idle[exponentOf(buffer.length)];
  if (buffers !== undefined && buffers.length * buffer.length < IDLE_BYTES_MAX) buffers.push(buffer);
}

function exponentOf(bytes: number): number {
  return 32 - Math.clz32(Math.max(bytes, BYTES_MIN) - 1);
}
