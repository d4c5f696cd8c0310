/**
 * Knows when the writes called so far have settled, for `flush()` and `close()`. The batcher accounts for
 * those that it holds, so an ordinary write costs nothing here. Writes that wait elsewhere are tracked.
 */

import { MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { endsWithin } from '@mendlog/transport/timed-waits';
import type { WriteBatcher } from './write-batcher.ts';

/** How long writes may take to fail once the client has disconnected. It exceeds any pause between two retries. */
const FAILING_MS_MAX = 5000;

export class PendingWrites {
  readonly #runtime: Runtime;
  readonly #batcher: Pick<WriteBatcher, 'isIdle' | 'settled'>;
  readonly #tracked = new Set<Promise<unknown>>();
  #isClosed = false;

  constructor(runtime: Runtime, batcher: Pick<WriteBatcher, 'isIdle' | 'settled'>) {
    this.#runtime = runtime;
    this.#batcher = batcher;
  }

  /** Throws CLOSED once `close()` was called. Retries of earlier writes continue. */
  expectOpen(): void {
    if (this.#isClosed) throw new MendlogError('CLOSED', 'the client is closed');
  }

  track<Result>(write: Promise<Result>): Promise<Result> {
    const tracked = write.finally(() => this.#tracked.delete(write));
    this.#tracked.add(write);
    return tracked;
  }

  /**
   * Resolves once all writes called so far have reported their outcome. Node.js has by then raised a failure that
   * nothing handles, so a caller that exits next cannot hide it.
   */
  async flush(): Promise<void> {
    await this.#batcher.settled();
    await Promise.allSettled(this.#tracked);
    // The callers' own promises settle a few microtasks later, and an unhandled rejection is raised after those.
    await this.#runtime.nextIteration();
  }

  /** Rejects new writes, waits up to `timeoutMs` for the others, calls `disconnect`, and lets the remaining ones fail. */
  async close(timeoutMs: number, disconnect: () => void): Promise<void> {
    this.#isClosed = true;
    if (!this.#isIdle) await endsWithin(this.#runtime, timeoutMs, this.flush());
    disconnect();
    await (this.#isIdle
      ? this.#runtime.nextIteration()
      : endsWithin(this.#runtime, FAILING_MS_MAX, this.flush()));
  }

  get #isIdle(): boolean {
    return this.#batcher.isIdle && this.#tracked.size === 0;
  }
}
