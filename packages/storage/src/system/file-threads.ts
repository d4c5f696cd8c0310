/**
 * Makes the file calls that an acknowledgement waits for, outside libuv's thread pool, which the application may fill.
 * All stores on one JavaScript thread share these worker threads. A data directory occupies one at a time, and another
 * is started when all are busy, so a disk that hangs holds up no other.
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { messageOf } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { type FileCall, FileThread } from './file-thread.ts';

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
