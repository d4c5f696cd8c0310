import { LINK_STATES } from '@mendlog/core/cluster';
import { z } from 'zod';
import { type Loss, LossShape } from '../../../protocol/loss-messages.ts';
import {
  DiskSpaceShape,
  FailingTasks,
  NodeActivityShape,
  NodeTotalsShape,
  RefusedCallers,
} from '../../../protocol/node-status.ts';
import { Counter, NodeId, NoInput, PageInput, PartitionId, Unreachable } from '../../../protocol/schemas.ts';
import { OBSERVE, query, Text } from '../json-call.ts';

const LimitWarningShape = z.object({
  /** The limit's name: `consumers`, `partitionConsumers`, `tails` or `openFiles`. A later release may add others. */
  limit: z.string(),
  used: z.int(),
  max: z.int(),
  /** The partition, if the limit applies to each partition. */
  partitionId: z.string().optional(),
  /** The node, if the limit applies to each process. Absent for the gateway that responds. */
  node: NodeId.optional(),
  summary: z.string(),
  advice: z.string(),
});

const HealthReport = z.object({
  status: z.enum(['UP', 'DEGRADED', 'DOWN']),
  /** Present while repair is paused on any node or for any job. It does not affect `status`. */
  isRepairPaused: z.literal(true).optional(),
  /** The data losses that no operator has acknowledged. Absent if there are none. */
  losses: z.array(LossShape).optional(),
  /** The limits on consumers and tails that are at least 80% used. One that is reached makes the status DEGRADED. */
  limits: z.array(LimitWarningShape).optional(),
  nodes: z.array(
    z.object({
      id: NodeId,
      url: z.string(),
      status: z.enum(['UP', 'DOWN']),
      ...NodeTotalsShape.partial().shape,
      /** Clock skew relative to the other nodes; negative if behind. Absent if the clocks agree. */
      clockAheadMs: z.int().optional(),
      /** The node's outgoing links to other nodes that are not up, or whose latency exceeds a few milliseconds. */
      links: z.array(z.object({ to: NodeId, state: z.enum(LINK_STATES), latencyMs: z.int() })).optional(),
      /** Present if the node is alive but did not respond in time, so its state is unknown. */
      isSilent: z.literal(true).optional(),
      /** Why the process at the node's address is refused, such as for its cluster or release. The node is then DOWN. */
      refusal: z.string().optional(),
    }),
  ),
  /** The background tasks that keep failing on the gateway that responds. */
  failingGatewayTasks: FailingTasks.optional(),
  /** The callers that the gateway that responds has refused. */
  refusedAtGateway: RefusedCallers.optional(),
});
export type Health = z.infer<typeof HealthReport>;

/** The result of `health()` on a node or a client. */
export interface HealthCheck {
  /** Whether `ready()` would resolve now. Use it for a readiness probe. */
  readonly isReady: boolean;
  /** Why `isReady` is false. */
  readonly reason?: string;
  /** The cluster is DEGRADED if it has a fault, and DOWN if it is out of reach or a partition has no quorum. */
  readonly status: 'UP' | 'DEGRADED' | 'DOWN';
  /** Present while repair is paused on any node or for any job. It affects neither `isReady` nor `status`. */
  readonly isRepairPaused?: true | undefined;
  /** The losses of data that no operator has acknowledged, if there are any and the token has the permission `observe`. */
  readonly losses?: Loss[] | undefined;
  /** The limits on consumers and tails that are at least 80% used, if the token has the permission `observe`. */
  readonly limits?: Health['limits'];
  /** Each node's state, as in `GET /api/health`. Empty for a token without the permission `observe`. */
  readonly nodes: Health['nodes'];
}

const DisksShape = z.object({
  nodes: z.array(z.object({ node: NodeId, ...DiskSpaceShape.shape })),
  /**
   * The partitions in name order, each with the compressed size of one replica. A write is included within 30 seconds.
   */
  partitions: z.array(z.object({ partitionId: PartitionId, storedBytes: z.int() })),
  next: z.string().optional(),
  unreachable: Unreachable,
});
export type Disks = z.infer<typeof DisksShape>;

const HistoryShape = z.object({
  nodes: z.array(NodeActivityShape),
  unreachable: Unreachable,
});
export type ClusterActivity = z.infer<typeof HistoryShape>;

const LayoutNode = z.object({ id: NodeId, url: z.string(), zone: z.string().optional() });
const LayoutShape = z.object({
  replicationFactor: z.int(),
  nodes: z.array(LayoutNode),
  /**
   * The version number of the current membership. `epoch` and `joining` are absent while the membership still comes
   * from the configured peer list.
   */
  epoch: z.int().optional(),
  joining: z.array(LayoutNode).optional(),
});
export type Layout = z.infer<typeof LayoutShape>;

const NodeSummary = z.object({
  node: NodeId,
  /** One digest over all partitions of the node, hexadecimal. */
  root: z.string(),
  partitions: z.array(
    z.object({ partitionId: PartitionId, records: z.int(), head: Counter, root: z.string() }),
  ),
});
export type Summary = z.infer<typeof NodeSummary>;

const ReplicaState = z.object({
  node: NodeId,
  records: z.int(),
  /** `behind`: fewer records than another replica. `differs`: the same count but different records. */
  state: z.enum(['equal', 'behind', 'differs', 'unknown']),
});
const ComparedPartition = z.object({
  partitionId: PartitionId,
  /** The highest record count of any replica. */
  records: z.int(),
  replicas: z.array(ReplicaState).readonly(),
});
const ComparedReplicas = z.object({
  /** The number of partitions, and the number whose replicas differ. */
  total: z.int(),
  differing: z.int(),
  /** Up to 200 partitions, ordered by missing records and then by size. */
  partitions: z.array(ComparedPartition).readonly(),
  unreachable: Unreachable,
});
export type ComparedReplicas = z.infer<typeof ComparedReplicas>;

export const cluster = {
  layout: query({
    summary: 'Get the nodes, their addresses and the replication factor',
    needs: 'token',
    route: 'local',
    scope: 'cluster',
    takesSlot: false,
    // A client needs the layout to find another node.
    needsLease: false,
    servedBy: 'members and removed nodes',
    input: NoInput,
    output: LayoutShape,
  }),

  health: query({
    at: 'GET /api/health',
    summary: 'Get the health of the cluster and of each node',
    needs: 'nothing',
    route: 'local',
    scope: 'custom',
    takesSlot: false,
    // A load balancer's health checks must not compete with the callers behind it.
    isProbe: true,
    servedBy: 'all nodes',
    input: NoInput,
    output: HealthReport,
    statusOf: (response) => (HealthReport.parse(response).status === 'DOWN' ? 503 : 200),
  }),

  history: query({
    summary: 'Get the activity of each node over the last ten minutes',
    ...OBSERVE,
    input: NoInput,
    output: HistoryShape,
  }),

  disks: query({
    at: 'GET /api/disks',
    summary: 'Get the free space of each node, and the size of each partition on disk',
    needs: 'observe',
    route: 'any node',
    scope: 'cluster',
    input: PageInput,
    output: DisksShape,
  }),

  replicas: query({
    at: 'GET /api/cluster/replicas',
    summary: 'Compare the replicas of each partition',
    ...OBSERVE,
    input: NoInput,
    output: ComparedReplicas,
  }),

  summary: query({
    at: 'GET /api/cluster/summary',
    summary: 'Get the digest of each node and its partitions',
    ...OBSERVE,
    input: NoInput,
    output: NodeSummary.array(),
  }),

  metrics: query({
    at: 'GET /metrics',
    alsoAt: 'GET /actuator/prometheus',
    summary: 'Get metrics in the Prometheus text format',
    ...OBSERVE,
    servedBy: 'all nodes',
    input: NoInput,
    output: Text,
  }),
};
