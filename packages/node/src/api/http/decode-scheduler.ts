/** Lets one body at a time be decoded in an event-loop iteration, so that many cannot delay heartbeats. */
import type { Runtime } from '@mendlog/transport/runtime';

/** Returns a function that waits for an event-loop iteration. Each of its calls gets a separate one, in call order. */
export function decodeScheduler(runtime: Pick<Runtime, 'nextIteration'>): () => Promise<void> {
  let last = Promise.resolve();
  return () => {
    last = last.then(() => runtime.nextIteration());
    return last;
  };
}
