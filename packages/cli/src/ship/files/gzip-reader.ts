/** Reads the content of a gzipped file at ascending offsets, in bounded memory. */
import { pipeline, Readable } from 'node:stream';
import { createGunzip, type Gunzip } from 'node:zlib';
import { type Fingerprint, fingerprintOf, readAt, SAMPLE_BYTES } from './fingerprint.ts';
import { characterEnd, lengthWithoutZeros } from './reserved-space.ts';

const CHUNK_BYTES = 128 * 1024;

export class GzipReader implements Disposable {
  readonly #stream: Gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  readonly #chunks: AsyncIterator<Buffer> = this.#stream[Symbol.asyncIterator]();
  #bytes: Buffer = Buffer.alloc(0);
  /** The offset at which `#bytes` ends. */
  #end = 0;

  /** The caller owns `fd`, and must close it. */
  constructor(fd: number) {
    // An error of either stream is thrown by the iteration.
    pipeline(Readable.from(this.#compressed(fd), { objectMode: false }), this.#stream, () => {});
  }

  async read(offset: number, length: number): Promise<Buffer> {
    const parts = [this.#bytes];
    while (this.#end < offset + length) {
      if (this.#end <= offset) parts.length = 0;
      const next = await this.#chunks.next();
      if (next.done) break;
      parts.push(next.value);
      this.#end += next.value.length;
    }
    const bytes = Buffer.concat(parts);
    this.#bytes = bytes.subarray(bytes.length - (this.#end - offset));
    return this.#bytes.subarray(0, length);
  }

  [Symbol.dispose](): void {
    this.#stream.destroy();
  }

  *#compressed(fd: number): Generator<Buffer> {
    for (let offset = 0; !this.#stream.destroyed;) {
      const chunk = readAt(fd, offset, CHUNK_BYTES);
      if (chunk.length === 0) return;
      offset += chunk.length;
      yield chunk;
    }
  }
}

/**
 * Fingerprints a gzipped file's decompressed content, without trailing preallocated zeros. Rejects if the file is
 * incomplete or corrupt.
 */
export async function gzipContent(fd: number, signal: AbortSignal): Promise<Fingerprint> {
  const { all, end } = await survey(fd, Infinity, signal);
  return end === all.size ? all : await gzipFingerprint(fd, end, signal);
}

/** Fingerprints the first `size` bytes of a gzipped file's decompressed content. */
export async function gzipFingerprint(fd: number, size: number, signal: AbortSignal): Promise<Fingerprint> {
  return (await survey(fd, size, signal)).all;
}

async function survey(
  fd: number,
  sizeMax: number,
  signal: AbortSignal,
): Promise<{ all: Fingerprint; end: number }> {
  using reader = new GzipReader(fd);
  const first = await reader.read(0, Math.min(sizeMax, SAMPLE_BYTES));
  let [size, last, end] = [first.length, first, lengthWithoutZeros(first)];
  for (;;) {
    signal.throwIfAborted();
    const chunk = await reader.read(size, Math.min(sizeMax - size, CHUNK_BYTES));
    if (chunk.length === 0)
      return { all: fingerprintOf(size, first, last), end: characterEnd(first, end, size) };
    const length = lengthWithoutZeros(chunk);
    if (length > 0) end = size + length;
    size += chunk.length;
    last = Buffer.concat([last, chunk.subarray(-SAMPLE_BYTES)]).subarray(-SAMPLE_BYTES);
  }
}
