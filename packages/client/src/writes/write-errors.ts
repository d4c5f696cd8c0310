/**
 * Names the call and the partition in the errors of writes, at no cost to a write that succeeds.
 *
 * Each error is created in a promise callback that leads to the application's `await`, so V8 adds the awaiting
 * functions to its stack.
 */
import {
  type Draft,
  draftHasPutKey,
  draftIsTombstone,
  errorOfCall,
  frameHasKey,
  frameIsTombstone,
  frameKeyAt,
  PUT_NAMESPACE,
} from '@mendlog/core';
import type { Retrier } from './write-run.js';

/** Returns a catch handler that rethrows an error under the call's name, and the signal's reason as it is. */
export function failAs(call: string, partition: string, signal?: AbortSignal): (thrown: unknown) => never {
  return (thrown) => {
    throw thrown === signal?.reason ? thrown : errorOfCall(thrown, call, partition);
  };
}

/** Wraps a retrier so that the error with which it gives up names the call. */
export function withNamedErrors(retrier: Retrier): Retrier {
  return {
    acknowledged: (writes) => retrier.acknowledged(writes),
    retry(write) {
      // The extra step gives the write's own promise time to follow this one, which links the error to its caller.
      const retried = retrier.retry(write).then();
      return retried.catch(failAs(callOfFrame(write.frame), write.partition));
    },
  };
}

/** Rejects the writes that must not be retried. */
export const NO_RETRIES: Retrier = withNamedErrors({
  acknowledged() {},
  retry: ({ error }) => Promise.reject(error),
});

/** Returns the name of the call that has made a draft. */
export function callOf(draft: Draft): string {
  if (!draftHasPutKey(draft)) return 'append';
  return draftIsTombstone(draft) ? 'delete' : 'put';
}

function callOfFrame(frame: Uint8Array): string {
  if (!frameHasKey(frame) || frameKeyAt(frame, 0).namespace !== PUT_NAMESPACE) return 'append';
  return frameIsTombstone(frame) ? 'delete' : 'put';
}
