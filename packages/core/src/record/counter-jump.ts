/** Limits how far a counter may jump, so that one bad value cannot exhaust the counter space. */

import { LIMITS } from '../common/limits.ts';
import { MendlogError } from '../errors/mendlog-error.ts';

/** Throws CLOCK_JUMP if the counter is implausibly far ahead of the head. */
export function checkCounterJump(head: number, counter: number): void {
  if (counter > head + LIMITS.counterJumpMax)
    throw new MendlogError('CLOCK_JUMP', `counter ${counter} is too far ahead of ${head}`);
}
