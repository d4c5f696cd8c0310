/**
 * A worker thread that makes blocking file calls, one at a time. It sleeps on shared memory, through which it also
 * receives the bytes to write: a message would add to the latency of every append.
 */
import { Worker } from 'node:worker_threads';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { systemRuntime } from '@mendlog/transport/system-runtime';

/** A function of node:fs, and its arguments. */
export type FileCall =
  | readonly ['writev', descriptor: number, chunks: readonly Uint8Array[], offset: number]
  | readonly ['open', path: string, flags: string]
  | readonly ['fsync' | 'fdatasync' | 'close', descriptor: number]
  | readonly ['ftruncate', descriptor: number, bytes: number]
  | readonly ['writeFile', path: string, text: string, options: { readonly mode: number }]
  | readonly ['rm', path: string, options: { readonly force: true }];

interface FileThreadEvents {
  /** Called when the thread has started, and after each call with its result. */
  readonly onIdle: (result: number | Error) => void;
  readonly onExit: (cause: unknown) => void;
}

/**
 * The size of the shared write buffer. A larger write becomes a short write. Only the pages that were used take memory.
 */
export const WRITE_BYTES_MAX = 4 * 1024 * 1024;
const [NOTHING, WRITE, MESSAGE] = [0, 1, 2];

/**
 * The thread's source code. It is an inline script, because loading a module would need libuv's thread pool, which may
 * be full.
 */
const SCRIPT = `
  const fs = require('node:fs');
  const { parentPort, receiveMessageOnPort, workerData } = require('node:worker_threads');
  const { request, fields, bytes } = workerData;
  function serve(kind) {
    if (kind === ${WRITE}) return fs.writeSync(fields[0], bytes, 0, fields[1], fields[2]);
    const [name, ...args] = receiveMessageOnPort(parentPort).message;
    return fs[name + 'Sync'](...args) ?? 0;
  }
  parentPort.postMessage(0);
  for (;;) {
    while (Atomics.load(request, 0) === ${NOTHING}) Atomics.wait(request, 0, ${NOTHING});
    try {
      parentPort.postMessage(serve(Atomics.exchange(request, 0, ${NOTHING})));
    } catch (error) {
      parentPort.postMessage({ ...error, message: error.message });
    }
  }
`;

export class FileThread {
  readonly #shared = {
    request: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)),
    /** The descriptor, length and offset of a write. */
    fields: new Float64Array(new SharedArrayBuffer(3 * Float64Array.BYTES_PER_ELEMENT)),
    bytes: new Uint8Array(new SharedArrayBuffer(WRITE_BYTES_MAX)),
  };
  readonly #worker: Worker;

  /**
   * Starts the thread, or throws if threads are not allowed. The thread keeps the process alive only while it starts or
   * makes a call.
   */
  constructor({ onIdle, onExit }: FileThreadEvents) {
    this.#worker = new Worker(SCRIPT, {
      eval: true,
      name: 'mendlog-files',
      workerData: this.#shared,
      // The application's flags and NODE_OPTIONS would load its hooks and instrumentation again.
      execArgv: [],
      env: {},
      // Another thread may close a file that this one has opened.
      trackUnmanagedFds: false,
      resourceLimits: { maxYoungGenerationSizeMb: 1 },
    });
    let failure: unknown;
    this.#worker
      .on('message', (result: number | object) =>
        // A port delivers up to 1,000 messages in a row, so a chain of quick writes would hold up the event loop.
        systemRuntime.setImmediate(() => {
          this.#worker.unref();
          onIdle(typeof result === 'number' ? result : Object.assign(new Error(), result));
        }),
      )
      .on('error', (cause) => {
        failure = cause;
      })
      .on('exit', () =>
        systemRuntime.setImmediate(() => onExit(failure ?? new Error('the file thread has ended'))),
      );
  }

  /** Passes a call to the thread, which must be idle. */
  send(call: FileCall): void {
    const { request, fields } = this.#shared;
    if (call[0] === 'writev') fields.set([call[1], this.#share(call[2]), call[3]]);
    else this.#worker.postMessage(call);
    Atomics.store(request, 0, call[0] === 'writev' ? WRITE : MESSAGE);
    Atomics.notify(request, 0);
    this.#worker.ref();
  }

  stop(): void {
    void this.#worker.terminate();
  }

  /** Copies the chunks into the shared buffer, and returns the number of bytes that fit. */
  #share(chunks: readonly Uint8Array[]): number {
    let length = 0;
    for (const chunk of chunks) {
      const part =
        length + chunk.length > WRITE_BYTES_MAX ? chunk.subarray(0, WRITE_BYTES_MAX - length) : chunk;
      // set() copies into shared memory in atomic steps, and copy() with memmove().
      asBuffer(part).copy(this.#shared.bytes, length);
      length += part.length;
    }
    return length;
  }
}
