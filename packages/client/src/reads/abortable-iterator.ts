/**
 * Wraps an async generator so that `return()` ends it immediately, even while it waits for a value. A plain
 * generator handles `return()` only after the next value arrives, which may be never.
 */
import { checkSignal, LinkedAbort } from '@mendlog/transport/abort-signals';

export function abortableIterator<Value>(
  signal: AbortSignal | undefined,
  /** Receives a signal that aborts when the caller's signal does or the consumer stops iterating. */
  begin: (signal: AbortSignal) => AsyncGenerator<Value, void, undefined>,
): AsyncGenerator<Value, void, undefined> {
  checkSignal(signal);
  const linked = new LinkedAbort(signal);
  const values = begin(linked.signal);
  let isStopped = false;
  const stop = (): void => {
    isStopped = true;
    linked.abort();
    linked[Symbol.dispose]();
  };
  // A `next()` that is pending when the consumer stops resolves as done, without an abort error.
  const doneIfStopped = (thrown: unknown) => {
    linked[Symbol.dispose]();
    if (!isStopped) throw thrown;
    return { done: true, value: undefined } as const;
  };
  return {
    next: () => values.next().catch(doneIfStopped),
    return() {
      stop();
      return values.return().catch(doneIfStopped);
    },
    throw(thrown) {
      stop();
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
