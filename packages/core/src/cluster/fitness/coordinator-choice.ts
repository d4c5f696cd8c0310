/**
 * Chooses the replica that coordinates a partition: the first, in order of preference, among the healthiest. The choice
 * depends on the conditions that the replicas report, so processes that reach the same nodes agree. Agreement is not
 * required: several coordinators at once are safe, and only slower.
 */
import { majorityOf, type ReplicaSet } from '../../quorum/consistency-levels.ts';
import { type Blame, isAtFault } from './link-blame.ts';
import { isBroken, type LinkCondition, linkTo, type NodeCondition } from './node-condition.ts';

/** Why a node leaves coordination to the others. */
export const ASIDE_REASONS = ['no quorum', 'disk', 'links', 'distance', 'catching up'] as const;
export type AsideReason = (typeof ASIDE_REASONS)[number];

export interface ClusterFitness {
  isAlive(nodeId: string): boolean;
  isSuspected(nodeId: string): boolean;
  /**
   * The node's latest report on its disk and links. Undefined if it is down or suspected.
   */
  conditionOf(nodeId: string): NodeCondition | undefined;
  blameOf(nodeId: string): Blame | undefined;
  /** Whether the link from one node to another has been down for some time; see CutLinks. */
  isCut(from: string, to: string): boolean;
  /** Whether any node reports that the given node lacks records; see LinkCondition.isBehind. */
  isBehind?(nodeId: string): boolean;
  /** Whether a node has announced that it cannot reach a majority of the cluster. */
  hasLostQuorum?(nodeId: string): boolean;
  /** Whether a node has announced that it lacks a quorum, and its report with the details has yet to arrive. */
  isReportAwaited?(nodeId: string): boolean;
}

/** The problems by which replicas are ranked as coordinators, from best to worst. */
const HANDICAPS = [
  'none',
  'hard to reach',
  'behind',
  'disk',
  'links',
  'stalled',
  'no quorum',
  'suspected',
] as const;
type Handicap = (typeof HANDICAPS)[number];

const REASONS: Record<Handicap, AsideReason> = {
  none: 'distance',
  'hard to reach': 'links',
  behind: 'catching up',
  disk: 'disk',
  links: 'links',
  stalled: 'disk',
  'no quorum': 'no quorum',
  suspected: 'links',
};

/**
 * A replica is too distant to coordinate if its round trip to a quorum exceeds twice the best one, plus this tolerance.
 */
const TOLERANCE_MS = 5;

/** Returns the ID of the node that should coordinate for these replicas, or undefined if none is alive. */
export function chooseCoordinator(replicas: ReplicaSet, cluster: ClusterFitness): string | undefined {
  // @mutation first-live-replica-coordinates
  return eligibleAmong(replicas, cluster)[0];
}

/** Why a live node would not coordinate for these replicas, whatever their order. */
export function asideReasonOf(
  nodeId: string,
  replicas: ReplicaSet,
  cluster: ClusterFitness,
): AsideReason | undefined {
  const handicap = handicapOf(nodeId, replicas, cluster);
  // A node without a quorum may appear eligible only because it cannot see any healthier replica.
  return handicap !== 'no quorum' && eligibleAmong(replicas, cluster).includes(nodeId)
    ? undefined
    : REASONS[handicap];
}

function eligibleAmong(replicas: ReplicaSet, cluster: ClusterFitness): string[] {
  const live = replicas.filter((nodeId) => cluster.isAlive(nodeId));
  const ranks = live.map((nodeId) => HANDICAPS.indexOf(handicapOf(nodeId, replicas, cluster)));
  const bestRank = Math.min(...ranks);
  const best = live.filter((_, i) => ranks[i] === bestRank);
  const latencies = best.map((nodeId) => quorumLatencyMs(cluster.conditionOf(nodeId), replicas));
  const limitMs = 2 * Math.min(...latencies.filter((ms) => ms !== undefined)) + TOLERANCE_MS;
  return best.filter((_, i) => (latencies[i] ?? 0) <= limitMs);
}

function handicapOf(nodeId: string, replicas: ReplicaSet, cluster: ClusterFitness): Handicap {
  if (cluster.isSuspected(nodeId)) return 'suspected';
  const condition = cluster.conditionOf(nodeId);
  if (cluster.isReportAwaited?.(nodeId) || !hasMajority(condition, replicas, isBroken)) return 'no quorum';
  if (condition?.disk === 'stalled') return 'stalled';
  const blame = cluster.blameOf(nodeId);
  const countsAgainstIt = (link: LinkCondition | undefined): boolean =>
    link !== undefined && isUnreliable(link) && cluster.blameOf(link.to) !== 'lossy';
  if (isAtFault(blame) || !hasMajority(condition, replicas, countsAgainstIt)) return 'links';
  if (condition?.disk !== undefined) return 'disk';
  if (condition?.isStarting && cluster.isBehind?.(nodeId)) return 'behind';
  if (blame === 'reported' || condition?.isReconnecting) return 'hard to reach';
  // Ignore a report from a node that itself lacks reliable links to a majority of these replicas.
  const isAvoidedBy = (other: string): boolean =>
    countsAsCut({ from: other, to: nodeId }, [other, nodeId], cluster) &&
    hasMajority(cluster.conditionOf(other), replicas, isUnreliable);
  // If the other node has lost its quorum, the rest may only seem to reach it, because they notice later.
  const isMissed = (other: string): boolean =>
    countsAsCut({ from: nodeId, to: other }, cluster.hasLostQuorum?.(other) ? [] : [nodeId], cluster) &&
    isReachedByTheRest(
      other,
      replicas.filter((id) => id !== nodeId),
      cluster,
    );
  const sound = replicas.filter((other) => cluster.blameOf(other) !== 'lossy');
  return sound.some((other) => isAvoidedBy(other) || isMissed(other)) ? 'hard to reach' : 'none';
}

/**
 * Whether a link is cut, or is broken and one of `ends` has lost its quorum. The loss has already moved the
 * coordinator, which would otherwise move back until the link is cut. As in CutLinks, the report of a node that is
 * reconnecting does not count, because its links reopen one by one.
 */
function countsAsCut(
  { from, to }: { readonly from: string; readonly to: string },
  ends: readonly string[],
  cluster: ClusterFitness,
): boolean {
  if (cluster.isCut(from, to)) return true;
  const report = cluster.conditionOf(from);
  const hasLostQuorum = ends.some((end) => cluster.hasLostQuorum?.(end));
  return hasLostQuorum && !report?.isReconnecting && isBroken(linkTo(report, to));
}

/**
 * Whether the replicas in `rest` that have reported, of which there must be one, all reach this node. A node gets no
 * reports from a replica that it cannot reach, so only the others can show that the link is at fault.
 */
function isReachedByTheRest(nodeId: string, rest: ReplicaSet, cluster: ClusterFitness): boolean {
  const witnesses = rest.filter((id) => id !== nodeId && cluster.conditionOf(id) !== undefined);
  return (
    witnesses.length > 0 &&
    witnesses.every((id) => !isBroken(linkTo(cluster.conditionOf(id), nodeId)) && !cluster.isCut(id, nodeId))
  );
}

function isUnreliable(link: LinkCondition | undefined): boolean {
  return isBroken(link) || link?.isAvoided === true;
}

function hasMajority(
  condition: NodeCondition | undefined,
  replicas: ReplicaSet,
  isOut: (link: LinkCondition | undefined) => boolean,
): boolean {
  return replicas.filter((other) => !isOut(linkTo(condition, other))).length >= majorityOf(replicas);
}

/** The round trip to the farthest member of a node's nearest majority, which includes itself. */
function quorumLatencyMs(condition: NodeCondition | undefined, replicas: ReplicaSet): number | undefined {
  if (condition === undefined) return undefined;
  const working = replicas.map((other) => linkTo(condition, other)).filter((link) => !isBroken(link));
  return working.map((link) => link?.latencyMs ?? 0).sort((a, b) => a - b)[majorityOf(replicas) - 1];
}
