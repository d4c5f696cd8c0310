/** The consumers that a client is running. Closing the client stops them first, so that they can still commit. */
import { MendlogError } from '@mendlog/core';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { Runtime } from '@mendlog/transport/runtime';
import { endsWithin } from '@mendlog/transport/timed-waits';
import { perPool } from '../connections/per-pool.ts';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';

/** The longest wait for handlers, whatever the client's timeout. A handler may itself be waiting for `close()`. */
const STOP_MS_MAX = 30_000;

export class RunningConsumers {
  readonly #runtime: Runtime;
  readonly #running = new Map<AbortController, Promise<void>>();
  /** The error that consumers reject with, once the client is closing. */
  #closed: MendlogError | undefined;
  #stopping: Promise<void> | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Runs a consumer until the signal aborts. Rejects with CLOSED if `stop()` ends it instead. */
  async run(signal: AbortSignal | undefined, consume: (signal: AbortSignal) => Promise<void>): Promise<void> {
    using stop = new LinkedAbort(signal);
    if (this.#closed !== undefined) stop.abort(this.#closed);
    const running = consume(stop.signal);
    this.#running.set(stop, running);
    await running.finally(() => this.#running.delete(stop));
    if (this.#closed !== undefined && signal?.aborted !== true) throw this.#closed;
  }

  /**
   * Stops all consumers, and waits up to `timeoutMs` for them to finish their handlers and commit. Later calls share
   * that wait. Returns undefined if there are no consumers.
   */
  stop(timeoutMs: number): Promise<void> | undefined {
    if (this.#running.size > 0) this.#stopping ??= this.#stopAll(timeoutMs);
    return this.#stopping;
  }

  async #stopAll(timeoutMs: number): Promise<void> {
    this.#closed ??= new MendlogError('CLOSED', 'the client is closed');
    for (const stop of this.#running.keys()) stop.abort(this.#closed);
    const ending = Promise.allSettled(this.#running.values());
    await endsWithin(this.#runtime, Math.min(timeoutMs, STOP_MS_MAX), ending);
  }
}

export const runningConsumersOf: (pool: NodePool) => RunningConsumers = perPool(
  (pool) => new RunningConsumers(pool.runtime),
);
