/**
 * Compresses blocks in a worker thread, so that this does not compete with requests. The stores of a
 * process share one thread. It starts with the first large job and ends when it has been idle for a minute.
 */
import { Worker } from 'node:worker_threads';
import { MendlogError, messageOf } from '@mendlog/core';
import type { Timer } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { ThreadCalls } from '../../common/thread-calls.js';
import type { EncodedBlock } from '../engine/encoding/block-encoding.js';
import { compressBlocks } from '../engine/encoding/brotli-encoding.js';
import type { Frames } from '../engine/encoding/frames.js';

/** A smaller job takes a few milliseconds, which is not worth a thread. */
const THREAD_BYTES_MIN = 512 * 1024;
const THREAD_BLOCKS_MIN = 32;
const IDLE_MS = 60_000;

interface Thread {
  readonly worker: Worker;
  readonly calls: ThreadCalls<{ compressBlocks: typeof compressBlocks }>;
}

export class CompressionThread {
  /** Jobs that the thread has finished. */
  finished = 0;
  readonly #main: URL;
  #thread: Thread | undefined;
  #jobs = 0;
  #hasWarned = false;
  #idleTimer: Timer | undefined;

  constructor(main: URL) {
    this.#main = main;
  }

  /** Uses the calling thread if the other cannot run, as under Node.js's permission model. */
  async compress(blocks: readonly Frames[]): Promise<EncodedBlock[]> {
    const size = blocks.reduce((sum, { bytes }) => sum + bytes.length, 0);
    if (size < THREAD_BYTES_MIN && blocks.length < THREAD_BLOCKS_MIN) return compressBlocks(blocks);
    // Sending a view would copy all of its buffer.
    const copies = blocks.map(({ bytes, ends }) => ({ bytes: new Uint8Array(bytes), ends }));
    try {
      return await this.#send((calls) =>
        calls.call(
          'compressBlocks',
          copies,
          copies.map(({ bytes }) => bytes.buffer),
        ),
      );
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

  async #send<Result>(call: (calls: Thread['calls']) => Promise<Result>): Promise<Result> {
    this.#thread ??= this.#start();
    const { worker, calls } = this.#thread;
    if (this.#idleTimer !== undefined) systemRuntime.clearTimeout(this.#idleTimer);
    this.#jobs++;
    worker.ref();
    try {
      const result = await call(calls);
      this.finished++;
      return result;
    } finally {
      if (--this.#jobs === 0) {
        worker.unref();
        this.#idleTimer = systemRuntime.setTimeout(() => this.#stop(), IDLE_MS).unref();
      }
    }
  }

  #start(): Thread {
    // The application's flags would load its hooks and instrumentation again.
    const worker = new Worker(this.#main, { name: 'mendlog-compression', execArgv: [] });
    const calls: Thread['calls'] = new ThreadCalls(worker, {});
    const fail = (cause: unknown) =>
      calls.fail(new MendlogError('CLOSED', `it ended with ${messageOf(cause)}`, { cause }));
    worker.on('error', fail).on('exit', fail);
    return { worker, calls };
  }

  /** A thread that has failed is forgotten only here, so it is not started again for every job. */
  #stop(): void {
    void this.#thread?.worker.terminate();
    this.#thread = undefined;
  }
}

/** The path also holds from `src`, where a thread could not load TypeScript. */
export const compressionThread = new CompressionThread(
  new URL('../../../dist/storage/compression/thread-main.js', import.meta.url),
);
