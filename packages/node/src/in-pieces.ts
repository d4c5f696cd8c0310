/** Long work that is written as a generator: where it pauses, whatever else waits in this process has its turn. */

import { type Caller, callerGone, PATIENT } from '@mendlog/core';
import { timers } from '@mendlog/transport/timers';

/** Throws REQUEST_TIMEOUT where it is to go on and nobody waits for it any more. */
export async function inPieces<Result>(
  work: Generator<void, Result>,
  caller: Pick<Caller, 'isCancelled'> = PATIENT,
): Promise<Result> {
  for (;;) {
    const piece = work.next();
    if (piece.done === true) return piece.value;
    await timers.nextTurn();
    if (caller.isCancelled) throw callerGone();
  }
}
