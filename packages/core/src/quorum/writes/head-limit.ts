/**
 * A head limit keeps a put or delete that its client has given up on from overriding that client's next write of the
 * key. A partition's head is its highest counter.
 *
 * An abandoned write may still be in the network, or be stored on a coordinator that is cut off, with a counter that no
 * other node knows. So the client bounds that counter beforehand: the coordinator writes the group only while the
 * partition's head is at most `headMax`. The client's next write of the key has a floor (a counter that it must exceed)
 * above that bound.
 *
 *   put A, headMax 70,000    no response; if A is ever stored, its counter is at most 70,001
 *   put B, floor 70,001      acknowledged as 70,002
 *
 * This needs no clock, and holds at every consistency level. A client whose limit is out of date learns the head from
 * the refusal, and sends the group again (client/src/writes/head-limits.ts).
 */
import { type ErrorShape, MendlogError } from '../../errors/mendlog-error.ts';
import type { PendingWrite } from './cohorts-and-outcomes.ts';

/**
 * Returns the error for a write with a head limit if the partition's head is above that limit, or still below the
 * write's floor. Returns undefined if the write may proceed.
 */
export function headLimitRefusal(
  { group, floor }: Pick<PendingWrite, 'group' | 'floor'>,
  head: number,
): MendlogError | undefined {
  // @mutation head-limit-ignored
  if (group.headMax === undefined || (head >= floor && head <= group.headMax)) return undefined;
  const why = "the partition's IDs advance too fast to order this write: nothing was written";
  return new MendlogError('OVERLOADED', why, { details: { head } });
}

/** Returns the partition's head from an error made by headLimitRefusal(), or undefined for any other error. */
export function headInRefusal({ code, details }: ErrorShape): number | undefined {
  return code === 'OVERLOADED' && typeof details?.head === 'number' ? details.head : undefined;
}
