/** Runs a long task written as a generator, and returns to the event loop at each `yield`. */

import { type Caller, NO_DEADLINE, requestAbandoned } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';

/**
 * Runs the generator to its end, and resolves to its return value. Throws REQUEST_TIMEOUT if the caller has cancelled
 * before the task is finished.
 */
export async function runCooperatively<Result>(
  runtime: Runtime,
  work: Generator<void, Result>,
  caller: Pick<Caller, 'isCancelled'> = NO_DEADLINE,
): Promise<Result> {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    await runtime.nextIteration();
    if (caller.isCancelled) throw requestAbandoned();
  }
}
