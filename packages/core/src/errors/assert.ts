import { MendlogError } from './mendlog-error.ts';

/**
 * Checks an invariant of a state machine, also in production. A violation is a bug in Mendlog, and throws INTERNAL. That
 * fails the request or the background task in which it occurs. The task supervisor keeps it from ending the application.
 */
export function assert(holds: boolean, invariant: string): asserts holds {
  if (!holds) throw new MendlogError('INTERNAL', `an invariant does not hold: ${invariant}`);
}
