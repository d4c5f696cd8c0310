/**
 * An async generator that ends as soon as its consumer leaves, also while it waits for its next value: a plain one answers
 * `return` only when that has come, which may be never.
 */
import { checkSignal } from './until-aborted.js';

export function abortableIterator<Value>(
  signal: AbortSignal | undefined,
  /** Is given a signal that aborts with the caller's, and when the consumer leaves. */
  begin: (signal: AbortSignal) => AsyncGenerator<Value, void, undefined>,
): AsyncGenerator<Value, void, undefined> {
  checkSignal(signal);
  const left = new AbortController();
  const either = signal === undefined ? left.signal : AbortSignal.any([signal, left.signal]);
  const values = begin(either);
  // Whoever waits when the consumer leaves is told that there is no more, and not that something was aborted.
  const unlessLeft = (thrown: unknown) => {
    if (!left.signal.aborted) throw thrown;
    return { done: true, value: undefined } as const;
  };
  return {
    next: () => values.next().catch(unlessLeft),
    return() {
      left.abort();
      return values.return().catch(unlessLeft);
    },
    throw(thrown) {
      left.abort();
      return values.throw(thrown).catch(unlessLeft);
    },
    [Symbol.asyncIterator]() {
      return this;
    },
    async [Symbol.asyncDispose]() {
      await this.return();
    },
  };
}
