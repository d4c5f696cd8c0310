/** The state of the cluster as one process sees it. */
import { majorityOf } from '@mendlog/core/quorum';
import type { Clocks } from '../../../peers/clocks.js';
import type { Peers } from '../../../peers/peers.js';
import type { Placement } from '../../../peers/placement.js';
import type { NodeTotals } from '../../../protocol/node-status.js';

interface NodeHealth extends Partial<NodeTotals> {
  readonly id: string;
  readonly url: string;
  readonly status: 'UP' | 'DOWN';
  readonly clockAheadMs?: number;
  /** The node is alive but did not respond in time. */
  readonly isSilent?: true;
}

export interface ClusterHealth {
  readonly status: 'UP' | 'DEGRADED' | 'DOWN';
  readonly nodes: NodeHealth[];
}

const TOTALS_TIMEOUT_MS = 1000;

type HealthPeers = Pick<Peers, 'self' | 'nodeIds' | 'urlOf' | 'isAlive' | 'connectionTo' | 'voters' | 'view'>;

export interface HealthSources {
  readonly peers: HealthPeers;
  readonly placement: Pick<Placement, 'replicationFactor'>;
  readonly clocks: Pick<Clocks, 'aheadMs'>;
  /** Totals of this process. Absent on a gateway. */
  readonly ownTotals?: () => NodeTotals;
}

/**
 * The cluster is at worst DEGRADED while every partition has a quorum of live, in-sync replicas. It is UP
 * only if every node reports being in sync with a writable disk, no clock is skewed and nothing is corrupt.
 */
export async function healthOf({
  peers,
  placement,
  clocks,
  ownTotals,
}: HealthSources): Promise<ClusterHealth> {
  const { view, voters } = peers;
  // A node outside the cluster has no connections, and knows only of itself.
  const nodeIds = view.standing === 'member' ? peers.nodeIds : [peers.self];
  const nodes = await Promise.all(
    nodeIds.map(async (id): Promise<NodeHealth> => {
      const url = peers.urlOf(id);
      if (!peers.isAlive(id)) return { id, url, status: 'DOWN' };
      const totals = id === peers.self && ownTotals !== undefined ? ownTotals() : await totalsOf(peers, id);
      const clockAheadMs = clocks.aheadMs(id);
      return { id, url, status: 'UP', ...totals, ...(clockAheadMs === 0 ? {} : { clockAheadMs }) };
    }),
  );
  const out = nodes.filter(({ status, withoutVote }) => status === 'DOWN' || withoutVote !== undefined);
  const isHealthy =
    out.length === 0 &&
    nodes.every(({ disk, isSilent, clockAheadMs, lostRecords, isIndexCorrupt }) =>
      [disk, isSilent, clockAheadMs, lostRecords, isIndexCorrupt].every((problem) => problem === undefined),
    );
  if (!view.isServing) return { status: 'DOWN', nodes };
  // A joining node counts in no quorum before the joint phase.
  const counted = out.filter(({ id }) => view.isJoint || voters.includes(id)).length;
  const quorumEverywhere = counted <= placement.replicationFactor - majorityOf(placement.replicationFactor);
  return { status: isHealthy ? 'UP' : quorumEverywhere ? 'DEGRADED' : 'DOWN', nodes };
}

/** A live node that does not respond in time is reported as silent, without totals. */
async function totalsOf(
  peers: HealthPeers,
  nodeId: string,
): Promise<NodeTotals | { readonly isSilent: true }> {
  try {
    return await peers
      .connectionTo(nodeId)
      .call.peer.totals.query(undefined, { timeoutMs: TOTALS_TIMEOUT_MS });
  } catch {
    return { isSilent: true };
  }
}
