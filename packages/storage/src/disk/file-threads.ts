/**
 * Makes the file calls that an acknowledgement waits for, outside libuv's thread pool, which the application may fill.
 * All stores on one JavaScript thread share these worker threads. A data directory occupies one at a time, and another
 * is started when all are busy, so a disk that hangs holds up no other.
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { Worker } from 'node:worker_threads';
import { messageOf } from '@mendlog/core';
import { asBuffer } from '@mendlog/transport/as-buffer';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';

export const THREADS_MAX = 16;
const IDLE_MS = 30_000;
/** After a thread has failed to start, the next is tried after this long. */
const RESTART_MS = 10_000;
/** Whether the runtime is Node.js. Only Node.js promises that its threads share file descriptors. */
const IS_NODE = !('bun' in process.versions || 'deno' in process.versions);

/** Makes a file call. Resolves to the descriptor for `open`, and to the bytes written for `writev`. */
export type FileCaller = (...call: FileCall) => Promise<number>;

interface Job {
  readonly directory: string;
  readonly call: FileCall;
  readonly resolve: (result: number | Promise<number>) => void;
  readonly reject: (cause: unknown) => void;
}

/**
 * Makes a file call in libuv's pool. It uses callbacks, because the result of a promisified `writev` differs
 * between Node.js and Deno.
 */
export const callInPool: FileCaller = (...[name, ...args]) =>
  new Promise((resolve, reject) => {
    const done = (error: Error | null, result = 0): void => (error ? reject(error) : resolve(result));
    Reflect.apply(fs[name], fs, [...args, done]);
  });

export class FileThreads {
  readonly #idleMs: number;
  readonly #running = new Map<FileThread, Job>();
  /** The idle threads, with the most recently used last. */
  #idle: FileThread[] = [];
  #starting: FileThread | undefined;
  #waiting: Job[] = [];
  /** The most threads that were busy at once since unused ones were last stopped. */
  #peak = 0;
  readonly #holders = new Set<object>();
  #failedAtMs = Number.NEGATIVE_INFINITY;
  #task: Task | undefined;

  constructor(idleMs = IDLE_MS) {
    this.#idleMs = idleMs;
  }

  get size(): number {
    return this.#running.size + this.#idle.length + (this.#starting === undefined ? 0 : 1);
  }

  /**
   * Returns a function that makes a data directory's file calls in a worker thread. It uses libuv's pool instead if no
   * thread can start, as under Node.js's permission model.
   */
  callerFor(dataDir: string): FileCaller {
    const directory = resolve(dataDir);
    return (...call) =>
      new Promise((resolve, reject) => {
        const job = { directory, call, resolve, reject };
        if (!this.#tryRun(job)) this.#waiting.push(job);
      });
  }

  /** Whether a call is waiting for the disk of this directory. */
  isBusyWith(dataDir: string): boolean {
    return this.#isRunning(resolve(dataDir));
  }

  /** Keeps a thread ready until `release`, so that a write does not wait for one to start. */
  hold(holder: object): void {
    this.#holders.add(holder);
    if (this.size === 0) this.#start();
  }

  release(holder: object): void {
    this.#holders.delete(holder);
  }

  #isRunning(directory: string): boolean {
    for (const job of this.#running.values()) if (job.directory === directory) return true;
    return false;
  }

  #tryRun(job: Job): boolean {
    if (this.#isRunning(job.directory)) return false;
    const thread = this.#idle.pop();
    if (thread === undefined) {
      if (this.#starting !== undefined || this.size >= THREADS_MAX || this.#start()) return false;
      job.resolve(callInPool(...job.call));
    } else {
      thread.send(job.call);
      this.#running.set(thread, job);
      this.#peak = Math.max(this.#peak, this.#running.size);
    }
    return true;
  }

  /** Starts another thread. Returns false if none can start. */
  #start(): boolean {
    if (!IS_NODE || systemRuntime.now() < this.#failedAtMs + RESTART_MS) return false;
    try {
      const thread: FileThread = new FileThread({
        onIdle: (result) => {
          this.#idle.push(thread);
          this.#finish(thread, result);
        },
        onExit: (cause) => {
          if (thread === this.#starting) this.#startFailed(cause);
          this.#idle = this.#idle.filter((other) => other !== thread);
          this.#finish(thread, cause);
        },
      });
      this.#starting = thread;
      this.#task ??= tasksOf(systemRuntime)
        .every('file-thread-cleanup', this.#idleMs, () => this.#stopUnused())
        .unref();
      return true;
    } catch (cause) {
      this.#startFailed(cause);
      return false;
    }
  }

  #finish(thread: FileThread, result: unknown): void {
    const job = this.#running.get(thread);
    this.#running.delete(thread);
    if (thread === this.#starting) this.#starting = undefined;
    if (typeof result === 'number') job?.resolve(result);
    else job?.reject(result);
    this.#waiting = this.#waiting.filter((next) => !this.#tryRun(next));
  }

  #startFailed(cause: unknown): void {
    const message = `the file thread cannot run, so writes now share the application's thread pool: ${messageOf(cause)}`;
    if (!Number.isFinite(this.#failedAtMs)) process.emitWarning(message, { code: 'MENDLOG_FILE_THREAD' });
    this.#failedAtMs = systemRuntime.now();
  }

  #stopUnused(): void {
    const needed = Math.max(this.#peak, Math.min(1, this.#holders.size));
    for (const thread of this.#idle.splice(0, this.size - needed)) thread.stop();
    this.#peak = this.#running.size;
    if (this.size > 0) return;
    this.#task?.stop();
    this.#task = undefined;
  }
}

export const fileThreads = new FileThreads();

/** A function of node:fs, and its arguments. */
type FileCall =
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

/**
 * A worker thread that makes blocking file calls, one at a time. It sleeps on shared memory, through which it also
 * receives the bytes to write: a message would add to the latency of every append.
 */
class FileThread {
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
