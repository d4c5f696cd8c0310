/** Handlers for cluster-wide calls. */

import { TAG_BYTES } from '@mendlog/core';
import { type Member, membersOf } from '@mendlog/core/cluster';
import { CONSUMERS_PARTITION, type LimitUsage, limitWarnings } from '@mendlog/core/extensions';
import { partitionKey } from '@mendlog/merkle';
import { tasksOf } from '@mendlog/transport/tasks';
import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.ts';
import type { NodeActivity } from '../../../protocol/node-status.ts';
import { partitionUpdates } from '../../../replica/partition-updates.ts';
import type { NodeReports } from '../../../replica/peer-handlers/status-handlers.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import type { ClusterAccess } from '../../access/open-or-token-access.ts';
import { loadNodejsMetrics } from '../../metrics/lazy-modules.ts';
import { mergeMetricsTexts } from '../../metrics/merge-text.ts';
import { gaugeBy, type Metric, metricsText } from '../../metrics/metric-text.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import { limitGauges } from '../../metrics/process-metrics.ts';
import { callEachNode, type Nodes } from '../cluster-nodes.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import { healthOf } from './health.ts';
import type { ClusterActivity, cluster, Disks, Layout, Summary } from './procedures.ts';
import { type ReplicaSources, replicaComparison } from './replicas.ts';

const ACTIVITY_TIMEOUT_MS = 1000;

/** What a node's cluster calls need beside its replica. */
export interface ClusterSources extends NodeReports {
  /** Returns a page of the partitions' sizes on all nodes, in name order. */
  readonly partitionSizes: (
    after: string,
    limit: number,
  ) => Promise<{
    readonly partitions: readonly { readonly partition: string; readonly storedBytes: number }[];
    readonly next?: string | undefined;
    readonly unreachable: string[];
  }>;
  readonly metrics: Metrics;
}

export function clusterOnNode(
  replica: Replica<ReplicaCalls>,
  node: ClusterSources,
): Handlers<typeof cluster> {
  const { runtime, peers, placement, clocks } = replica;
  const ownChanges: ReplicaSources['ownChanges'] = (after) => partitionUpdates(replica, after);
  return {
    layout: () => layoutOf(replica),
    health: () => healthOf({ peers, placement, clocks, ownTotals: node.totals }),
    history: () => activityOf(peers, node.activity),
    disks: ({ cursor = '', limit }) => disksOf(peers, node, { after: cursor, limit }),
    replicas: replicaComparison({ runtime, peers, placement, ownChanges }),
    summary: () => [summaryOf(replica)],
    async metrics() {
      const { nodejsMetrics } = await loadNodejsMetrics();
      return await metricsText([...node.metrics.all, ...nodejsMetrics], tasksOf(runtime), peers.self);
    },
  };
}

type GatewayParts = Pick<Replica, 'runtime' | 'placement' | 'clocks'> & { readonly access: ClusterAccess };

export function clusterOnGateway(
  nodes: Nodes,
  { runtime, placement, clocks, access }: GatewayParts,
  ownMetrics: readonly Metric[],
  ownLimits: () => readonly LimitUsage[],
): LocalHandlers<typeof cluster> {
  const { peers } = nodes;
  return {
    layout: () => layoutOf({ peers, placement }),
    async health() {
      const { refusedCallers } = access;
      const health = {
        ...(await healthOf({ peers, placement, clocks, gatewayLimits: limitWarnings(ownLimits()) })),
        ...(refusedCallers && { refusedAtGateway: refusedCallers }),
      };
      const { failing } = tasksOf(runtime);
      if (failing === undefined) return health;
      return {
        ...health,
        status: health.status === 'DOWN' ? 'DOWN' : 'DEGRADED',
        failingGatewayTasks: failing,
      };
    },
    history: () => activityOf(peers),
    replicas: replicaComparison({ runtime, peers, placement }),
    summary: async () =>
      (await nodes.callAll((call) => call.cluster.summary.query())).responses
        .flat()
        .sort((a, b) => (a.node < b.node ? -1 : 1)),
    async metrics() {
      const { responses, unreachable = [] } = await nodes.callAll((call) => call.cluster.metrics.query());
      const reachability = gaugeBy(
        'node',
        'mendlog_gateway_node_up',
        '1 if the gateway could scrape the node',
        () => peers.nodeIds.map((node) => [node, unreachable.includes(node) ? 0 : 1]),
      );
      const own = [...ownMetrics, ...limitGauges(async () => ownLimits()), reachability];
      return mergeMetricsTexts([...responses, await metricsText(own, tasksOf(runtime))]);
    },
  };
}

/** Collects the recent activity of all nodes, on a node or a gateway. */
async function activityOf(peers: Peers<ReplicaCalls>, own?: () => NodeActivity): Promise<ClusterActivity> {
  const { responses, ...rest } = await callEachNode(peers, async (id) =>
    id === peers.self && own !== undefined
      ? own()
      : await peers.connectionTo(id).call.peer.history.query(undefined, { timeoutMs: ACTIVITY_TIMEOUT_MS }),
  );
  return { nodes: responses, ...rest };
}

async function disksOf(
  peers: Peers<ReplicaCalls>,
  { partitionSizes, activity }: ClusterSources,
  { after, limit }: { after: string; limit: number },
): Promise<Disks> {
  const [{ nodes }, { partitions, next, unreachable }] = await Promise.all([
    activityOf(peers, activity),
    partitionSizes(after, limit),
  ]);
  return {
    nodes: nodes.map(({ node, diskFreeBytes, diskTotalBytes, diskDaysLeft }) => ({
      node,
      diskFreeBytes,
      diskTotalBytes,
      diskDaysLeft,
    })),
    partitions: partitions
      .filter(({ partition }) => partition !== CONSUMERS_PARTITION)
      .map(({ partition, storedBytes }) => ({ partitionId: partition, storedBytes })),
    ...(next !== undefined && { next }),
    ...(unreachable.length > 0 && { unreachable }),
  };
}

function layoutOf({ peers, placement }: Pick<Replica, 'peers' | 'placement'>): Layout {
  const { current } = peers.view;
  const { epoch, roster } = current;
  const nodeOf = ({ id, zone }: Member) => ({
    id,
    url: peers.urlOf(id),
    ...(zone !== undefined && { zone }),
  });
  return {
    replicationFactor: placement.replicationFactor,
    nodes: roster.members.map(nodeOf),
    ...(epoch > 0 && { epoch, joining: membersOf(current).slice(roster.members.length).map(nodeOf) }),
  };
}

/**
 * Returns this node's partitions, sorted by name, with their root hashes. The node's own root is the keyed hash of all
 * partition names and roots.
 */
function summaryOf({ store, peers, kernel, secret }: Replica): Summary {
  const partitions = store
    .summaries({ hasRecords: true })
    .map(({ partition, records, head, root }) => ({
      partitionId: partition,
      records,
      head,
      root: Buffer.from(root).toString('hex'),
    }))
    .toArray();
  const text = Buffer.from(partitions.map(({ partitionId, root }) => `${partitionId} ${root}\n`).join(''));
  const root = new Uint8Array(TAG_BYTES);
  kernel.tags(partitionKey(kernel, secret, ''), text, Uint32Array.of(text.length), root);
  return { node: peers.self, root: Buffer.from(root).toString('hex'), partitions };
}
