/**
 * Keeps a client's pipelined appends from overtaking a group that was refused or lost. The client numbers each group
 * with a turn, and names the turn of the group that it follows. The coordinator refuses a group unless it has given
 * versions to that one, as Kafka does with its producers' sequence numbers.
 *
 * The client checks the order of the versions too, and writes again what is out of order. So a turn that is forgotten
 * costs a refusal, and one that two clients share may cost a second version, but neither breaks the order.
 */
import { type ErrorShape, MendlogError } from '../../errors/mendlog-error.ts';
import type { PackedGroup } from '../../protocol/packed.ts';

/** Turns are 1 to this number. */
export const TURN_MAX = 2 ** 30;
const REMEMBERED = 65_536;

export class Turns {
  readonly #taken = new Uint32Array(REMEMBERED);

  /** Returns the error for a group whose predecessor has no versions from this coordinator. */
  refusalOf({ follows }: PackedGroup): MendlogError | undefined {
    // @mutation group-overtakes-refused-one
    if (follows === undefined || this.#taken[follows % REMEMBERED] === follows) return undefined;
    const why = 'the appends before this write have not been stored here: nothing was written';
    return new MendlogError('OVERLOADED', why, { details: { isOutOfTurn: true } });
  }

  /** Records that a group has its versions. */
  take({ turn }: PackedGroup): void {
    if (turn !== undefined) this.#taken[turn % REMEMBERED] = turn;
  }
}

export function isOutOfTurn({ details }: ErrorShape): boolean {
  return details?.isOutOfTurn === true;
}
