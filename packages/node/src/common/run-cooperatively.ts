/** Runs a long task written as a generator, and returns to the event loop at each `yield`. */

import { type Caller, callerGone, PATIENT } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

/** Throws REQUEST_TIMEOUT if the caller has cancelled before the task is finished. */
export async function runCooperatively<Result>(
  runtime: Runtime,
  work: Generator<void, Result>,
  caller: Pick<Caller, 'isCancelled'> = PATIENT,
): Promise<Result> {
  for (;;) {
    const piece = work.next();
    if (piece.done === true) return piece.value;
    await runtime.nextIteration();
    if (caller.isCancelled) throw callerGone();
  }
}
