/** Compresses blocks in a worker thread, so that this does not compete with requests. The stores of a process share it. */
import { messageOf } from '@mendlog/core';
import { HelperThread } from '../../common/helper-thread.js';
import type { EncodedBlock } from '../engine/encoding/block-encoding.js';
import { compressBlocks } from '../engine/encoding/compress-blocks.js';
import type { Frames } from '../engine/encoding/frames.js';

/** A smaller job takes a few milliseconds, which is not worth a thread. */
const THREAD_BYTES_MIN = 512 * 1024;
const THREAD_BLOCKS_MIN = 32;

export class CompressionThread {
  /** Jobs that the thread has finished. */
  finished = 0;
  readonly #thread: HelperThread<{ compressBlocks: typeof compressBlocks }>;
  #hasWarned = false;

  constructor(main: URL) {
    this.#thread = new HelperThread(main, 'mendlog-compression');
  }

  /** Uses the calling thread if the other cannot run, as under Node.js's permission model. */
  async compress(blocks: readonly Frames[]): Promise<EncodedBlock[]> {
    const size = blocks.reduce((sum, { bytes }) => sum + bytes.length, 0);
    if (size < THREAD_BYTES_MIN && blocks.length < THREAD_BLOCKS_MIN) return compressBlocks(blocks);
    // Sending a view would copy all of its buffer.
    const copies = blocks.map(({ bytes, ends }) => ({ bytes: new Uint8Array(bytes), ends }));
    try {
      const encoded = await this.#thread.send((calls) =>
        calls.call(
          'compressBlocks',
          copies,
          copies.map(({ bytes }) => bytes.buffer),
        ),
      );
      this.finished++;
      return encoded;
    } catch (cause) {
      this.#warnOnce(cause);
      return compressBlocks(blocks);
    }
  }

  #warnOnce(cause: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const message = `the compression thread cannot run, so compression now delays requests: ${messageOf(cause)}`;
    process.emitWarning(message, { code: 'MENDLOG_COMPRESSION_THREAD' });
  }
}

/** The path also holds from `src`, where a thread could not load TypeScript. */
export const compressionThread = new CompressionThread(
  new URL('../../../dist/storage/compression/thread-main.js', import.meta.url),
);
