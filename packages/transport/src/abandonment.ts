/** The part of an AbortSignal that a call needs in order to be cancelled. */
export interface Cancellation {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/**
 * Signals that the caller no longer waits for a call. It can cancel other calls as an AbortSignal would. A real signal
 * is created only on demand, because an AbortController costs a fifth as much as a small call.
 */
export class Abandonment implements Cancellation {
  #controller: AbortController | undefined;
  #reason: Error | undefined;
  #listeners: Set<() => void> | undefined;

  get aborted(): boolean {
    return this.#reason !== undefined;
  }

  get reason(): Error | undefined {
    return this.#reason;
  }

  get cancellation(): Cancellation {
    return this;
  }

  /** Aborts when the call is abandoned. Always returns the same signal. */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      if (this.#reason !== undefined) this.#controller.abort(this.#reason);
    }
    return this.#controller.signal;
  }

  /** Adds a listener, which must not throw. */
  addEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners ??= new Set();
    this.#listeners.add(listener);
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    this.#listeners?.delete(listener);
  }

  /** Marks the call as abandoned, aborts its signal and calls the listeners. Calling this again has no effect. */
  abandon(reason: Error): void {
    if (this.#reason !== undefined) return;
    this.#reason = reason;
    this.#controller?.abort(reason);
    for (const listener of this.#listeners ?? []) listener();
  }
}
