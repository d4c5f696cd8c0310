/**
 * Signals that the caller no longer waits for a call. The AbortSignal is created lazily: few calls need it,
 * and an AbortController costs a fifth as much as a small call.
 */
export class Abandonment {
  #controller: AbortController | undefined;
  #reason: Error | undefined;

  get isAbandoned(): boolean {
    return this.#reason !== undefined;
  }

  /** Aborts when the call is abandoned. Always returns the same signal. */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      if (this.#reason !== undefined) this.#controller.abort(this.#reason);
    }
    return this.#controller.signal;
  }

  /** Marks the call as abandoned and aborts its signal. Calling this again has no effect. */
  abandon(reason: Error): void {
    if (this.#reason !== undefined) return;
    this.#reason = reason;
    this.#controller?.abort(reason);
  }
}
