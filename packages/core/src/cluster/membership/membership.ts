/**
 * Which nodes form a cluster, as a sequence of numbered epochs. A change of members or of the replication
 * factor is a move, and each of its phases is an epoch. See docs/internals/membership.md.
 *
 *   stable --> learning --> settling --> joint --> stable, with the new roster
 *                | ^-----------+-----------/       a node has failed: back to the old quorums
 *                \--> stable, with the old roster  aborted
 */
import {
  type Member,
  type Membership,
  MOVE_PHASES,
  type Move,
  type Roster,
} from '../../ports/stored/membership.ts';
import { majorityOf } from '../../quorum/consistency-levels.ts';

export const MEMBERS_MAX = 100;

export function idsOf({ members }: Roster): string[] {
  return members.map(({ id }) => id);
}

/** All members: those of the current roster and, during a move, those that are joining. */
export function membersOf({ roster, move }: Membership): Member[] {
  const ids = idsOf(roster);
  return [...roster.members, ...(move?.to.members ?? []).filter(({ id }) => !ids.includes(id))];
}

/** Whether every partition has the same replicas under both rosters. */
export function hasSamePlacement(a: Roster, b: Roster): boolean {
  const textOf = ({ members, replicationFactor }: Roster): string =>
    [replicationFactor, ...members.map(({ id, zone = '' }) => `${id} ${zone}`).sort()].join('\n');
  return textOf(a) === textOf(b);
}

/** The nodes that must be ready for a move to proceed. */
export function requiredFor(membership: Membership): string[] {
  return membersOf(membership).flatMap(({ id }) => (membership.move?.gone.includes(id) ? [] : id));
}

/** The rosters in each of which a decision about the whole cluster needs a majority. */
export function decidingRosters({ roster, move }: Membership): Roster[] {
  return move?.phase === 'joint' ? [roster, move.to] : [roster];
}

/**
 * Whether `after` commits the move of `before`, and the remaining members are no majority of the old roster. If they
 * lose that decision in a crash, they need the votes of the leaving nodes to learn it again.
 */
export function needsLeavingVoters(before: Membership, after: Membership): boolean {
  const voters = idsOf(before.roster);
  const remaining = idsOf(after.roster).filter((id) => voters.includes(id));
  return after.epoch === before.epoch + 1 && remaining.length < majorityOf(voters.length);
}

export function withMove(membership: Membership, move: Move): Membership {
  return { ...membership, epoch: membership.epoch + 1, move };
}

/** The epoch that follows once every required node is ready. */
export function advanced(membership: Membership, move: Move): Membership {
  const phase = MOVE_PHASES[MOVE_PHASES.indexOf(move.phase) + 1];
  return phase === undefined
    ? ended(membership, move.to, 'committed')
    : withMove(membership, { ...move, phase });
}

/**
 * The next epoch when a move is rolled back: the move returns to `learning`, or is aborted if it is already there. So
 * joining nodes stop coordinating writes before they are dismissed.
 */
export function reverted(membership: Membership, move: Move): Membership {
  if (move.phase === 'learning') return ended(membership, membership.roster, 'aborted');
  return withMove(membership, { ...move, phase: 'learning' });
}

function ended(
  { epoch, base, move: _, ...kept }: Membership,
  roster: Roster,
  as: 'committed' | 'aborted',
): Membership {
  return { ...kept, epoch: epoch + 1, base: epoch + 1, roster, ended: { move: base + 1, as } };
}
