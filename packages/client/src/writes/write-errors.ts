/**
 * Names the call and the partition in the errors of writes, at no cost to a write that succeeds.
 *
 * Each error is created in a promise callback that leads to the application's `await`, so V8 adds the awaiting
 * functions to its stack.
 */
import { type Draft, draftHasPutKey, draftIsTombstone, errorOfCall } from '@mendlog/core';

/** Returns a catch handler that rethrows an error under the call's name, and the signal's reason as it is. */
export function failAs(call: string, partition: string, signal?: AbortSignal): (thrown: unknown) => never {
  return (thrown) => {
    throw thrown === signal?.reason ? thrown : errorOfCall(thrown, call, partition);
  };
}

/** Returns the name of the call that has made a draft. */
export function callOf(draft: Draft): string {
  if (!draftHasPutKey(draft)) return 'append';
  return draftIsTombstone(draft) ? 'delete' : 'put';
}
