/**
 * Wraps an async generator so that `return()` ends it immediately, even while it waits for a value. A plain
 * generator handles `return()` only after the next value arrives, which may be never.
 */
import { checkSignal } from './until-aborted.js';

export function abortableIterator<Value>(
  signal: AbortSignal | undefined,
  /** Receives a signal that aborts when the caller's signal does or the consumer stops iterating. */
  begin: (signal: AbortSignal) => AsyncGenerator<Value, void, undefined>,
): AsyncGenerator<Value, void, undefined> {
  checkSignal(signal);
  const stopped = new AbortController();
  const combined = signal === undefined ? stopped.signal : AbortSignal.any([signal, stopped.signal]);
  const values = begin(combined);
  // A `next()` that is pending when the consumer stops resolves as done, without an abort error.
  const doneIfStopped = (thrown: unknown) => {
    if (!stopped.signal.aborted) throw thrown;
    return { done: true, value: undefined } as const;
  };
  return {
    next: () => values.next().catch(doneIfStopped),
    return() {
      stopped.abort();
      return values.return().catch(doneIfStopped);
    },
    throw(thrown) {
      stopped.abort();
      return values.throw(thrown).catch(doneIfStopped);
    },
    [Symbol.asyncIterator]() {
      return this;
    },
    async [Symbol.asyncDispose]() {
      await this.return();
    },
  };
}
