/**
 * A head limit keeps an abandoned put or delete from outranking its client's next write of the key.
 *
 * An abandoned write may still be in the network, or be stored on a coordinator that is cut off, with a counter that no
 * other node knows. So the client bounds that counter beforehand: the coordinator writes the group only while the
 * partition's head is at most `headMax`. The client's next write of the key has a floor above that bound.
 *
 *   put A, headMax 70,000    no response; if A is ever stored, its counter is at most 70,001
 *   put B, floor 70,001      acknowledged as 70,002
 *
 * This needs no clock, and holds at every consistency level. A client whose limit is out of date learns the head from
 * the refusal, and sends the group again (client/src/writes/head-limits.ts).
 */
import { type ErrorShape, MendlogError } from '../../errors/mendlog-error.js';
import type { PendingWrite } from './group-commit.js';

/** The refusal for a write with a head limit, if its counters cannot follow this head. */
export function headLimitRefusal({ group, floor }: PendingWrite, head: number): MendlogError | undefined {
  // @mutation head-limit-ignored
  if (group.headMax === undefined || (head >= floor && head <= group.headMax)) return undefined;
  const why = "the partition's IDs advance too fast to order this write: nothing was written";
  return new MendlogError('OVERLOADED', why, { details: { head } });
}

/** The partition's head, if the error is the refusal of a head limit. */
export function headInRefusal({ code, details }: ErrorShape): number | undefined {
  return code === 'OVERLOADED' && typeof details?.head === 'number' ? details.head : undefined;
}
