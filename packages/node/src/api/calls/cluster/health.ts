/** The state of the cluster as one process sees it. */

import { isBroken, linkTo, shownStateOf } from '@mendlog/core/cluster';
import { isLimitReached, type LimitWarning, mergeLimitWarnings } from '@mendlog/core/extensions';
import { majorityOf } from '@mendlog/core/quorum';
import type { Clocks } from '../../../peers/clock-skew.ts';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { Placement } from '../../../peers/replica-set-cache.ts';
import type { NodeTotals } from '../../../protocol/node-status.ts';
import { unacknowledgedLosses } from '../../../repair/loss/merge-losses.ts';
import { failingTasksIn } from './failing-tasks.ts';
import type { Health } from './procedures.ts';

type NodeHealth = Health['nodes'][number] & Partial<NodeTotals>;

type ReportedTotals = Pick<NodeHealth, keyof NodeTotals | 'isSilent'>;

const TOTALS_TIMEOUT_MS = 1000;
/** The fields that a node's report has only if the cluster is not UP. */
const PROBLEMS = [
  'disk',
  'flushes',
  'isSilent',
  'clockAheadMs',
  'corruptRecords',
  'isIndexCorrupt',
  'failingTasks',
  'isApplyingZones',
] as const;

type HealthPeers = Pick<
  Peers,
  'self' | 'nodeIds' | 'urlOf' | 'isAlive' | 'connectionTo' | 'voters' | 'view' | 'fitness' | 'refusalOf'
>;

export interface HealthSources {
  readonly peers: HealthPeers;
  readonly placement: Pick<Placement, 'replicationFactor'>;
  readonly clocks: Pick<Clocks, 'aheadMs'>;
  /** Returns this node's own statistics. Absent on a gateway. */
  readonly ownTotals?: (() => NodeTotals) | undefined;
  /** A gateway's warnings about its own limits. */
  readonly gatewayLimits?: readonly LimitWarning[] | undefined;
}

/**
 * Collects the health of every node and derives the cluster's status. The cluster is at worst DEGRADED while every
 * partition has a quorum of live, in-sync replicas. It is UP only if every node reports being in sync with a working
 * disk and links, no clock is skewed, no task keeps failing, no limit is reached and nothing is corrupt or lost.
 */
export async function healthOf({
  peers,
  placement,
  clocks,
  ownTotals,
  gatewayLimits = [],
}: HealthSources): Promise<Health> {
  const { view, voters } = peers;
  // A node outside the cluster has no connections, and knows only of itself.
  const nodeIds = view.standing === 'member' ? peers.nodeIds : [peers.self];
  const reports = await Promise.all(
    nodeIds.map(async (id): Promise<NodeHealth> => {
      const url = peers.urlOf(id);
      const refusal = peers.refusalOf(id);
      if (!peers.isAlive(id)) return { id, url, status: 'DOWN', ...(refusal && { refusal }) };
      const totals = await totalsOf({ peers, ownTotals }, id);
      const clockAheadMs = clocks.aheadMs(id);
      return {
        id,
        url,
        status: 'UP',
        ...totals,
        links: linksOf(peers, id),
        ...(clockAheadMs === 0 ? {} : { clockAheadMs }),
      };
    }),
  );
  const nodes = withRefusals(reports);
  const out = nodes.filter(
    ({ status, withoutVote, flushes, threadPool, failingTasks, records }) =>
      status === 'DOWN' ||
      withoutVote !== undefined ||
      flushes === 'stalled' ||
      threadPool === 'stalled' ||
      // The node cannot read its store.
      (failingTasks !== undefined && records === undefined),
  );
  const losses = unacknowledgedLosses(nodes.map((node) => [node.id, node.losses]));
  const limits = mergeLimitWarnings([...nodes.flatMap((node) => node.limits ?? []), ...gatewayLimits]);
  const isHealthy =
    !limits.some(isLimitReached) &&
    losses.length === 0 &&
    out.length === 0 &&
    nodes.every(({ links = [] }) => links.every(({ state }) => state === 'up')) &&
    nodes.every((node) => PROBLEMS.every((problem) => node[problem] === undefined));
  // Paused repair is not a fault, and must not fail a probe that expects UP.
  const isPaused = nodes.some(({ isRepairPaused, pausedJobs }) => isRepairPaused || pausedJobs !== undefined);
  const report = {
    ...(isPaused && { isRepairPaused: isPaused }),
    ...(losses.length > 0 && { losses }),
    ...(limits.length > 0 && { limits }),
    nodes: nodes.map(({ losses: _, limits: __, refusalReasons: ___, ...node }) => node),
  };
  if (!view.isServing) return { status: 'DOWN', ...report };
  // A joining node counts toward quorums only from the joint phase of the membership change on.
  const counted = out.filter(({ id }) => view.isJoint || voters.includes(id)).length;
  const quorumEverywhere = counted <= placement.replicationFactor - majorityOf(placement.replicationFactor);
  return { status: isHealthy ? 'UP' : quorumEverywhere ? 'DEGRADED' : 'DOWN', ...report };
}

/**
 * Adds why nodes are refused, in place of the broken links to them. A gateway may still reach a node that most others
 * refuse, but it counts as down.
 */
function withRefusals(nodes: readonly NodeHealth[]): NodeHealth[] {
  const reasons = nodes.flatMap(({ refusalReasons = {} }) => Object.entries(refusalReasons));
  const refusals = new Map<string, string | undefined>();
  for (const { id, status, refusal } of nodes) {
    const own = reasons.filter(([peer]) => peer === id);
    if (refusal !== undefined || own.length >= (status === 'DOWN' ? 1 : majorityOf(nodes.length)))
      refusals.set(id, own[0]?.[1] ?? refusal);
  }
  return nodes.map(({ links: all = [], ...node }) => {
    const [refusal, links] = [refusals.get(node.id), all.filter(({ to }) => !refusals.has(to))];
    if (refusal !== undefined) return { id: node.id, url: node.url, status: 'DOWN', refusal };
    return { ...node, ...(links.length > 0 && { links }) };
  });
}

/**
 * Returns a node's outgoing links that are broken, slow or have a high latency. Links to a node that nobody can reach
 * are omitted, since that node is already reported as down.
 */
function linksOf({ fitness, nodeIds }: HealthPeers, nodeId: string): NonNullable<NodeHealth['links']> {
  const reports = nodeIds.flatMap((id) => fitness.conditionOf(id) ?? []);
  const isReached = (to: string) =>
    fitness.isAlive(to) || reports.some((report) => !isBroken(linkTo(report, to)));
  return (fitness.conditionOf(nodeId)?.links ?? [])
    .map((link) => ({ to: link.to, state: shownStateOf(link), latencyMs: link.latencyMs }))
    .filter(({ to, state, latencyMs }) => isReached(to) && (state !== 'up' || latencyMs > 0));
}

/** Fetches a live node's statistics. A node that does not respond in time is reported as `isSilent`, without them. */
async function totalsOf(
  { peers, ownTotals }: Pick<HealthSources, 'peers' | 'ownTotals'>,
  id: string,
): Promise<ReportedTotals> {
  try {
    if (id === peers.self && ownTotals !== undefined) return ownTotals();
    return await peers.connectionTo(id).call.peer.totals.query(undefined, { timeoutMs: TOTALS_TIMEOUT_MS });
  } catch (thrown) {
    const failingTasks = failingTasksIn(thrown);
    return failingTasks === undefined ? { isSilent: true } : { failingTasks };
  }
}
