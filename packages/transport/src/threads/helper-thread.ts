/** A worker thread that starts with its first call, and ends when it has been idle for a minute. */
import { Worker } from 'node:worker_threads';
import { MendlogError, messageOf } from '@mendlog/core';
import type { Timer } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type Methods, ThreadCalls } from './thread-calls.ts';

const IDLE_MS = 60_000;
/** A thread that has failed is started again after this long, rather than for every job. */
const RESTART_MS = 10_000;

interface Started<Remote extends Methods> {
  readonly worker: Worker;
  readonly calls: ThreadCalls<Remote>;
  hasResponded: boolean;
  failedAtMs?: number;
}

export class HelperThread<Remote extends Methods> {
  /** The number of calls in flight. The thread keeps the process alive while there are any. */
  jobs = 0;
  readonly #main: URL;
  readonly #name: string;
  #thread: Started<Remote> | undefined;
  #idleTimer: Timer | undefined;

  constructor(main: URL, name: string) {
    this.#main = main;
    this.#name = name;
  }

  /** Whether the thread is running and has responded, so that a call need not wait for it to start. */
  get isReady(): boolean {
    return this.#thread?.hasResponded === true;
  }

  /**
   * Makes a call to the thread, starting it if needed. Rejects if it cannot run, as under Node.js's permission model.
   */
  async send<Result>(call: (calls: ThreadCalls<Remote>) => Promise<Result>): Promise<Result> {
    const failedAtMs = this.#thread?.failedAtMs;
    if (failedAtMs !== undefined && systemRuntime.now() - failedAtMs >= RESTART_MS) this.#stop();
    this.#thread ??= this.#start();
    const thread = this.#thread;
    if (this.#idleTimer !== undefined) systemRuntime.clearTimeout(this.#idleTimer);
    this.jobs++;
    thread.worker.ref();
    try {
      const result = await call(thread.calls);
      thread.hasResponded = true;
      return result;
    } finally {
      if (--this.jobs === 0) {
        thread.worker.unref();
        this.#idleTimer = systemRuntime.setTimeout(() => this.#stop(), IDLE_MS).unref();
      }
    }
  }

  #start(): Started<Remote> {
    // Clear `execArgv`, because the application's flags would load its hooks and instrumentation again.
    const worker = new Worker(this.#main, { name: this.#name, execArgv: [] });
    const thread: Started<Remote> = {
      worker,
      calls: new ThreadCalls<Remote>(worker, {}),
      hasResponded: false,
    };
    const fail = (cause: unknown): void => {
      thread.hasResponded = false;
      thread.failedAtMs ??= systemRuntime.now();
      thread.calls.fail(new MendlogError('CLOSED', `it ended with ${messageOf(cause)}`, { cause }));
    };
    worker.on('error', fail).on('exit', fail);
    return thread;
  }

  #stop(): void {
    void this.#thread?.worker.terminate();
    this.#thread = undefined;
  }
}
