/** One call of a consumer's handler: its signal, and the limit on its time. */
import { MendlogError } from '@mendlog/core';
import { LinkedAbort } from '@mendlog/transport/abort-signals';
import type { Runtime, Timer } from '@mendlog/transport/runtime';

interface TermSignals {
  /** Aborts when the term ends, as at a stop. */
  readonly signal: AbortSignal;
  /** Aborts when the term can no longer commit. */
  readonly lost: AbortSignal;
}

/** How long a stop waits for a handler that has no time limit of its own. */
const STOP_WAIT_MS = 30_000;

export class HandlerAttempt extends LinkedAbort {
  hasExpired = false;
  readonly #runtime: Runtime;
  readonly #ended: AbortSignal;
  readonly #timeoutMs: number | undefined;
  readonly #expired = Promise.withResolvers<never>();
  #timer: Timer | undefined;

  constructor(
    runtime: Runtime,
    term: TermSignals,
    limit: { readonly handlerTimeoutMs?: number | undefined },
  ) {
    super(term.lost);
    this.#runtime = runtime;
    this.#ended = term.signal;
    this.#timeoutMs = limit.handlerTimeoutMs;
  }

  /**
   * Resolves if the handler returns before its signal aborts: afterwards, it may have given up on the rest of its batch.
   * A handler that runs out of time is not awaited, since it may never return.
   */
  async run(handler: () => unknown): Promise<void> {
    if (this.#timeoutMs === undefined) this.#ended.addEventListener('abort', this.#limitStop);
    this.progressed();
    await Promise.race([this.#expired.promise, handler()]);
    this.signal.throwIfAborted();
  }

  /** Restarts the time limit, if the handler has one. */
  progressed(): void {
    if (this.#timeoutMs !== undefined) this.#limit(this.#timeoutMs, `took longer than ${this.#timeoutMs} ms`);
  }

  override [Symbol.dispose](): void {
    this.#ended.removeEventListener('abort', this.#limitStop);
    this.#runtime.clearTimeout(this.#timer);
    super[Symbol.dispose]();
  }

  readonly #limitStop = (): void =>
    this.#limit(
      STOP_WAIT_MS,
      `still ran ${STOP_WAIT_MS / 1000} s after a stop, so its unmarked records will be repeated`,
    );

  #limit(ms: number, what: string): void {
    this.#runtime.clearTimeout(this.#timer);
    this.#timer = this.#runtime.setTimeout(() => {
      const error = new MendlogError('REQUEST_TIMEOUT', `the handler ${what}`);
      this.hasExpired = true;
      this.#expired.reject(error);
      this.abort(error);
    }, ms);
  }
}
