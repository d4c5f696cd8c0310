/** Lets one body at a time be decoded in an event-loop iteration, so that many cannot delay heartbeats. */
import type { Runtime } from '@mendlog/transport/runtime';

/** Returns a function that resolves in an iteration of the caller's own, in order of the calls. */
export function decodeScheduler(runtime: Pick<Runtime, 'nextIteration'>): () => Promise<void> {
  let last = Promise.resolve();
  return () => {
    last = last.then(() => runtime.nextIteration());
    return last;
  };
}
