/** Long work that is written as a generator: where it pauses, whatever else waits in this process has its turn. */

import { type Caller, callerGone, PATIENT } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

/** Throws REQUEST_TIMEOUT where it is to go on and nobody waits for it any more. */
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
