/**
 * Turns an operator's request to change the membership into a move (membership.ts), or rejects it with a reason before
 * anything is copied.
 */

import { MendlogError, toMendlogError } from '../../errors/mendlog-error.ts';
import type { CatalogEntry, ConsistencyLevel, ProposedEntry } from '../../ports/stored/catalog.ts';
import type { Member, Membership, Move, Roster } from '../../ports/stored/membership.ts';
import { majorityOf, responsesNeeded } from '../../quorum/consistency-levels.ts';
import { rankedMembers } from '../replica-placement.ts';
import { hasSamePlacement, idsOf, MEMBERS_MAX } from './membership.ts';

export interface MembershipChange {
  /** Nodes that were started with `join`. */
  readonly add?: readonly string[] | undefined;
  readonly remove?: readonly string[] | undefined;
  /** Nodes to remove that may be down for good. Writes that only they acknowledged are lost. */
  readonly gone?: readonly string[] | undefined;
  readonly replicationFactor?: number | undefined;
  /** Limits the rate at which each node copies. If unset, copying gives priority to client requests. */
  readonly bytesPerSecond?: number | undefined;
}

/** What a member, or a node that is waiting to join, reports about itself. */
export interface NodeFacts {
  readonly id: string;
  readonly url: string;
  readonly zone?: string | undefined;
  readonly storeId: string;
  /** The node's consistency level for calls that name none. */
  readonly consistency: ConsistencyLevel;
  /** Whether the node would found a cluster on an empty disk: it has neither peers nor `join`. */
  readonly foundsAlone?: boolean | undefined;
  /** Why the node cannot take part in a move, worded to follow its ID, such as "is still recovering". */
  readonly obstacle?: string | undefined;
}

export interface ClusterFacts {
  /** The members that have responded, and the nodes that wait to be added. */
  readonly nodes: readonly NodeFacts[];
  readonly partitions: readonly CatalogEntry[];
}

/**
 * Validates a membership change and returns the move that performs it. Throws BAD_REQUEST, NOT_FOUND, TOO_FEW_NODES or
 * UNAVAILABLE.
 */
export function planMove(
  membership: Membership,
  change: MembershipChange,
  facts: ClusterFacts,
): Omit<Move, 'bytes'> {
  const { epoch, roster } = membership;
  const { add = [], remove = [], replicationFactor = roster.replicationFactor, bytesPerSecond } = change;
  const leaving = [...remove, ...(change.gone ?? [])];
  checkNames(idsOf(roster), add, leaving);
  const factsOf = (id: string) => facts.nodes.find((node) => node.id === id);
  // A node that was declared gone but is usable leaves in the normal way, so that its records are copied.
  const gone = (change.gone ?? []).filter((id) => factsOf(id) === undefined || factsOf(id)?.obstacle);
  const waiting = facts.nodes.map(({ id }) => id).filter((id) => !idsOf(roster).includes(id));
  const usable = (id: string): NodeFacts => {
    const node = factsOf(id);
    if (node === undefined) throw add.includes(id) ? notWaiting(id, waiting) : isDown(id);
    if (node.obstacle === undefined) return node;
    throw new MendlogError('UNAVAILABLE', `${id} ${node.obstacle}`, { details: { missing: [id] } });
  };
  for (const id of idsOf(roster)) if (!gone.includes(id)) usable(id);
  const members = [...roster.members, ...add.map((id) => ({ id, joined: epoch + 1 }))]
    .filter(({ id }) => !leaving.includes(id))
    .map(({ id, joined }): Member => ({ id, url: usable(id).url, zone: usable(id).zone, joined }));
  const to = { members, replicationFactor };
  if (hasSamePlacement(to, roster)) throw new MendlogError('BAD_REQUEST', 'this would change nothing');
  checkSize(to, roster);
  const lone = members.length > roster.members.length && members.find(({ id }) => usable(id).foundsAlone);
  if (lone) throw wouldFoundAgain(lone.id, members);
  for (const { id } of members)
    checkLevel(`the default level of ${id}`, usable(id).consistency, factorIn(to));
  checkCopies('a partition', factorIn(roster), gone);
  for (const entry of facts.partitions) checkPartitionMove(entry, roster, { to, gone });
  if (roster.members.length - gone.length < majorityOf(roster.members.length))
    throw new MendlogError(
      'UNAVAILABLE',
      `without ${gone.join(', ')}, no majority is left to agree on a change`,
    );
  return { phase: 'learning', to, gone, stores: add.map((id) => usable(id).storeId), bytesPerSecond };
}

/**
 * Explains why an interrupted catalog change keeps a move from finishing; undefined if none does. Such a change may
 * have been committed, so it has to be completed, which needs a majority of the partition's replicas.
 */
export function blockingChange(
  undecided: readonly ProposedEntry[],
  gone: readonly string[],
): string | undefined {
  for (const { partition, lists = [] } of undecided)
    for (const list of lists) {
      const missing = list.filter((id) => gone.includes(id));
      if (list.length - missing.length < majorityOf(list.length))
        return (
          `an interrupted change of partition ${partition} cannot be completed without ${missing.join(', ')}: ` +
          'if that lasts, start the lost node, with an empty data directory if need be'
        );
    }
  return undefined;
}

function checkNames(members: readonly string[], add: readonly string[], leaving: readonly string[]): void {
  const twice = [...add, ...leaving].find((id, i, all) => all.indexOf(id) < i);
  if (twice !== undefined) throw new MendlogError('BAD_REQUEST', `${twice} is named twice`);
  const member = add.find((id) => members.includes(id));
  if (member !== undefined) throw new MendlogError('BAD_REQUEST', `${member} is a member already`);
  const stranger = leaving.find((id) => !members.includes(id));
  if (stranger !== undefined)
    throw new MendlogError('NOT_FOUND', `${stranger} is not a member; the members are ${members.join(', ')}`);
}

/**
 * Checks the size of the new cluster. Removing nodes may lower the replica count only if the operator lowers the
 * factor.
 */
function checkSize(to: Roster, from: Roster): void {
  const { length } = to.members;
  if (length === 0) throw new MendlogError('TOO_FEW_NODES', 'the last node cannot be removed');
  if (length > MEMBERS_MAX)
    throw new MendlogError('BAD_REQUEST', `a cluster has at most ${MEMBERS_MAX} nodes`);
  // An unchanged factor may exceed the number of nodes, as it did before.
  const wanted = to.replicationFactor === from.replicationFactor ? factorIn(from) : to.replicationFactor;
  if (wanted > length)
    throw new MendlogError(
      'TOO_FEW_NODES',
      `a replication factor of ${wanted} needs more than the ${length} remaining nodes: add nodes, or lower the factor`,
    );
}

/** Why one of the partitions cannot take part in the current move; undefined if all can. */
export function blockingPartition(
  partitions: readonly Pick<CatalogEntry, 'partition' | 'options'>[],
  { roster, move }: Membership,
): string | undefined {
  try {
    if (move !== undefined) for (const entry of partitions) checkPartitionMove(entry, roster, move);
    return undefined;
  } catch (thrown) {
    return `${toMendlogError(thrown).message}; change that partition, or abort the change of members`;
  }
}

/** Throws TOO_FEW_NODES if the options could not be met after the move, or UNAVAILABLE if it could lose records. */
export function checkPartitionMove(
  { partition, options }: Pick<CatalogEntry, 'partition' | 'options'>,
  from: Roster,
  { to, gone }: Pick<Move, 'to' | 'gone'>,
): void {
  const { replicationFactor: own, consistency } = options;
  if (consistency !== undefined)
    checkLevel(`the level of partition ${partition}`, consistency, own ?? factorIn(to));
  if (own === undefined) return;
  if (own > to.members.length)
    throw new MendlogError(
      'TOO_FEW_NODES',
      `partition ${partition} has a replication factor of ${own}, and ${to.members.length} nodes would remain`,
    );
  const replicas = rankedMembers(partition, from.members).slice(0, own);
  checkCopies(
    `partition ${partition}`,
    replicas.length,
    gone.filter((id) => replicas.includes(id)),
  );
}

/**
 * Throws UNAVAILABLE if the lost nodes form a majority of the replicas, and so may hold the only copies of a record.
 */
function checkCopies(what: string, replicas: number, gone: readonly string[]): void {
  if (gone.length < majorityOf(replicas)) return;
  throw new MendlogError(
    'UNAVAILABLE',
    `${gone.join(', ')} may hold the only copies of acknowledged records, since ${what} has ${replicas} replicas: ` +
      'start or restore them first (docs/recovery.md)',
    { details: { missing: gone } },
  );
}

function checkLevel(what: string, level: ConsistencyLevel, replicas: number): void {
  try {
    responsesNeeded(level, replicas);
  } catch {
    throw new MendlogError('TOO_FEW_NODES', `${what} is ${level}, which ${replicas} replicas cannot meet`);
  }
}

function factorIn({ members, replicationFactor }: Roster): number {
  return Math.min(replicationFactor, members.length);
}

function notWaiting(id: string, waiting: readonly string[]): MendlogError {
  return new MendlogError(
    'NOT_FOUND',
    `${id} is not waiting to be added: start it with --join and the URL of a member${waiting.length === 0 ? '' : `; waiting: ${waiting.join(', ')}`}`,
  );
}

function wouldFoundAgain(id: string, members: readonly Member[]): MendlogError {
  const other = members.find((member) => member.id !== id)?.url;
  return new MendlogError(
    'BAD_REQUEST',
    `${id} would found a second cluster if it lost its disk: restart it with --join ${other} (createNode: join) and ` +
      'without peers, then repeat the change',
  );
}

function isDown(id: string): MendlogError {
  return new MendlogError(
    'UNAVAILABLE',
    `${id} cannot be reached: start it, or if it is lost for good, replace it or remove it as gone (--gone)`,
    {
      details: { missing: [id] },
    },
  );
}
