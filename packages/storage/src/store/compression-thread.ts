/**
 * Compresses blocks in a worker thread, so that this does not compete with requests. The stores of a process share the
 * threads.
 */
import { availableParallelism } from 'node:os';
import { messageOf } from '@mendlog/core';
import { HelperThread } from '@mendlog/transport/threads';
import type { EncodedBlock } from '../engine/blocks/block-encoding.ts';
import { compressBlocks } from '../engine/blocks/compress-blocks.ts';
import type { Frames } from '../engine/blocks/frames.ts';

/**
 * The job size from which a worker thread is started. A smaller job takes a few milliseconds, which is not worth a
 * thread.
 */
const THREAD_BYTES_MIN = 256 * 1024;
const THREAD_BLOCKS_MIN = 32;
/** The job size from which a worker thread that is already running is used. */
const JOB_BYTES_MIN = 16 * 1024;
/** The backlog of jobs at which a second thread is used. Two threads keep up with all that a node can receive. */
const BACKLOG_JOBS = 4;
const THREADS_MAX = 2;

type Thread = HelperThread<{ compressBlocks: typeof compressBlocks }>;

export class CompressionThread {
  /** Jobs that the thread has finished. */
  finished = 0;
  readonly #threads: Thread[];
  #hasWarned = false;

  constructor(main: URL) {
    const length = Math.min(THREADS_MAX, availableParallelism());
    this.#threads = Array.from({ length }, () => new HelperThread(main, 'mendlog-compression'));
  }

  /**
   * Compresses blocks. Uses the calling thread for a small job, or if no worker thread can run, as under Node.js's
   * permission model.
   */
  async compress(blocks: readonly Frames[]): Promise<EncodedBlock[]> {
    const thread = this.#threadFor(blocks);
    if (thread === undefined) return compressBlocks(blocks);
    // Sending a view would copy all of its buffer.
    const copies = blocks.map(({ bytes, ends }) => ({ bytes: new Uint8Array(bytes), ends }));
    try {
      const encoded = await thread.send((calls) =>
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

  /**
   * Chooses the worker thread for a job, or returns undefined to use the calling thread. Any thread's first job costs
   * about half a second of CPU time, to load and compile the encoder. So while one is starting, it takes all jobs:
   * neither a second thread nor the calling one would finish them sooner.
   */
  #threadFor(blocks: readonly Frames[]): Thread | undefined {
    const thread = this.#threads.reduce((best, next) =>
      best.isReady && best.jobs - next.jobs >= BACKLOG_JOBS ? next : best,
    );
    const size = blocks.reduce((sum, { bytes }) => sum + bytes.length, 0);
    const isWorthIt =
      blocks.length >= THREAD_BLOCKS_MIN ||
      (thread.isReady ? size >= JOB_BYTES_MIN : thread.jobs > 0 || size >= THREAD_BYTES_MIN);
    return isWorthIt ? thread : undefined;
  }

  #warnOnce(cause: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const message = `the compression thread cannot run, so compression now delays requests: ${messageOf(cause)}`;
    process.emitWarning(message, { code: 'MENDLOG_COMPRESSION_THREAD' });
  }
}

/** The process's shared instance. */
export const compressionThread = new CompressionThread(
  new URL('./compression-thread-main.ts', import.meta.url),
);
