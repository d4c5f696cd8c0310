/**
 * The acceptor's rules for choosing the next membership epoch by single-decree Paxos (Lamport, "Paxos Made Simple",
 * 2001). Each epoch is a separate write-once register, so the set of acceptors of a register never changes.
 */

import type { EpochBallots, Membership } from '../../ports/stored/membership.ts';
import {
  compareVersions,
  laterVersion,
  VERSION_LOWEST,
  type Version,
} from '../../record/versions-and-ids.ts';

/** The state after a prepare request, or an accept request if there is a value. Undefined if it is refused. */
export function afterBallot(
  { promised = VERSION_LOWEST, accepted }: EpochBallots,
  ballot: Version,
  value: Membership | undefined,
): EpochBallots | undefined {
  if (compareVersions(ballot, promised) < 0) return undefined;
  return { promised: ballot, accepted: value === undefined ? accepted : { ballot, value } };
}

/**
 * The highest promise and the latest accepted proposal among several acceptors. A proposer must complete that proposal,
 * and a new store inherits both.
 */
export function highestBallots(all: readonly EpochBallots[]): EpochBallots {
  return {
    promised: all.flatMap(({ promised }) => promised ?? []).reduce(laterVersion, VERSION_LOWEST),
    accepted: all
      .flatMap(({ accepted }) => accepted ?? [])
      .sort((a, b) => compareVersions(b.ballot, a.ballot))[0],
  };
}
