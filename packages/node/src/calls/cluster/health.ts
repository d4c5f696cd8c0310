/** The state of the cluster as one process sees it. */
import { majorityOf } from '@mendlog/core';
import type { Clocks } from '../../replication/membership/clock-skew.js';
import type { Peers } from '../../replication/membership/peer-liveness.js';
import type { Placement } from '../../replication/membership/placement.js';
import type { NodeTotals } from '../../replication/protocol/node-status.js';

interface NodeHealth extends Partial<NodeTotals> {
  readonly id: string;
  readonly url: string;
  readonly status: 'UP' | 'DOWN';
  readonly clockAheadMs?: number;
  /** It is alive and did not answer in time. */
  readonly isSilent?: true;
}

export interface ClusterHealth {
  readonly status: 'UP' | 'DEGRADED' | 'DOWN';
  readonly nodes: NodeHealth[];
}

const TOTALS_TIMEOUT_MS = 1000;

type AskedPeers = Pick<Peers, 'self' | 'nodeIds' | 'urlOf' | 'isAlive' | 'connectionTo'>;

export interface HealthSources {
  readonly peers: AskedPeers;
  readonly placement: Pick<Placement, 'replicationFactor'>;
  readonly clocks: Pick<Clocks, 'aheadMs'>;
  /** Of this process, where it is a node. */
  readonly ownTotals?: () => NodeTotals;
}

/**
 * While every partition has a quorum that is alive and votes, the cluster is DEGRADED at worst, not DOWN. It is UP only where
 * every node has said that it votes and that its disk takes writes, no clock is wrong, and nothing is corrupt.
 */
export async function healthOf({
  peers,
  placement,
  clocks,
  ownTotals,
}: HealthSources): Promise<ClusterHealth> {
  const nodes = await Promise.all(
    peers.nodeIds.map(async (id): Promise<NodeHealth> => {
      const url = peers.urlOf(id);
      if (!peers.isAlive(id)) return { id, url, status: 'DOWN' };
      const totals = id === peers.self && ownTotals !== undefined ? ownTotals() : await totalsOf(peers, id);
      const clockAheadMs = clocks.aheadMs(id);
      return { id, url, status: 'UP', ...totals, ...(clockAheadMs === 0 ? {} : { clockAheadMs }) };
    }),
  );
  const out = nodes.filter(
    ({ status, withoutVote }) => status === 'DOWN' || withoutVote !== undefined,
  ).length;
  const isSound =
    out === 0 &&
    nodes.every(({ disk, isSilent, clockAheadMs, lostRecords, isIndexCorrupt }) =>
      [disk, isSilent, clockAheadMs, lostRecords, isIndexCorrupt].every((problem) => problem === undefined),
    );
  const quorumEverywhere = out <= placement.replicationFactor - majorityOf(placement.replicationFactor);
  return { status: isSound ? 'UP' : quorumEverywhere ? 'DEGRADED' : 'DOWN', nodes };
}

/** Of a node that is alive and does not answer in time nothing is known. */
async function totalsOf(
  peers: AskedPeers,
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
