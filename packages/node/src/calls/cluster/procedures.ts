/** The cluster as a whole: its nodes, how they are, and what they hold. */

import { z } from 'zod';
import { DISK_TROUBLES } from '../../common/disk-trouble.js';
import { Counter, NodeId, NoInput, PartitionId, Unreachable } from '../../replication/protocol/schemas.js';
import { query, Text } from '../json-call.js';

const HealthReport = z.object({
  status: z.enum(['UP', 'DEGRADED', 'DOWN']),
  nodes: z.array(
    z.object({
      id: NodeId,
      url: z.string(),
      status: z.enum(['UP', 'DOWN']),
      partitions: z.int().optional(),
      records: z.int().optional(),
      /** Its store is new: it votes on a partition when it has caught up. Absent where it votes on all. */
      withoutVote: z
        .object({
          /** Partitions that it holds, or is to hold, and does not vote on yet. */
          partitions: z.int(),
          /** Some of their names. */
          first: z.array(PartitionId),
          /** Nodes that it has still to hear of, or to catch up with. */
          waitsFor: z.array(NodeId),
        })
        .optional(),
      /** Its clock is so far ahead of the others'; below 0, behind. Absent where they agree. */
      clockAheadMs: z.int().optional(),
      /** Why its disk refuses writes, some or all. Absent while it takes them. */
      disk: z.enum(DISK_TROUBLES).optional(),
      /** Corrupt records of which no replica has an intact copy, and the first of them. Absent if there are none. */
      lostRecords: z
        .object({
          count: z.int(),
          first: z.array(z.object({ partitionId: PartitionId, version: z.string() })),
        })
        .optional(),
      /** Its index is corrupt, and a restart rebuilds it. */
      isIndexCorrupt: z.literal(true).optional(),
      /** Whoever reaches it from another machine may do everything: it asks for no token. Absent else. */
      isOpen: z.literal(true).optional(),
      /** It is alive and did not answer in time: how it is, is not known. Absent else. */
      isSilent: z.literal(true).optional(),
    }),
  ),
});
export type Health = z.infer<typeof HealthReport>;

const HistoryPointShape = z.object({
  /** Records acknowledged in this step. */
  records: z.int(),
  /** Ranges and keys read. */
  reads: z.int(),
  /** Writes and reads that failed. */
  failed: z.int(),
  /** Reads that found a replica lacking a record. */
  readRepairs: z.int(),
  /** 0 where there was none. */
  writeP99Ms: z.number(),
  readP99Ms: z.number(),
});
const HistoryShape = z.object({
  nodes: z.array(
    z.object({
      node: NodeId,
      version: z.string(),
      startedAt: z.string(),
      /** Processor cores in use, 0.5 for half of one, over the last seconds. */
      cores: z.number(),
      /** Of the disk with its data. Absent where it has no folder of its own. */
      diskFreeBytes: z.int().optional(),
      stepMs: z.int(),
      /** The oldest first. */
      points: z.array(HistoryPointShape).readonly(),
    }),
  ),
  unreachable: Unreachable,
});
export type ClusterHistory = z.infer<typeof HistoryShape>;

const LayoutShape = z.object({
  replicationFactor: z.int(),
  nodes: z.array(z.object({ id: NodeId, url: z.string() })),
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

export const cluster = {
  layout: query({
    summary: 'The nodes, their addresses, and how many hold a partition',
    needs: 'token',
    input: NoInput,
    output: LayoutShape,
  }),

  health: query({
    at: 'GET /api/health',
    summary: 'Whether the cluster can serve, and each node',
    needs: 'nothing',
    input: NoInput,
    output: HealthReport,
    statusOf: (answer) => (HealthReport.parse(answer).status === 'DOWN' ? 503 : 200),
  }),

  history: query({
    summary: 'What each node has done in the last ten minutes',
    needs: 'observe',
    input: NoInput,
    output: HistoryShape,
  }),

  replicas: query({
    at: 'GET /api/cluster/replicas',
    summary: 'How the replicas of each partition compare',
    needs: 'observe',
    input: NoInput,
    output: z.object({
      /** Partitions in all, and those whose replicas are not all equal. */
      total: z.int(),
      differing: z.int(),
      /** Up to 200: those first that lack most, then the largest. */
      partitions: z
        .array(
          z.object({
            partitionId: PartitionId,
            /** Of the replica that has most. */
            records: z.int(),
            replicas: z
              .array(
                z.object({
                  node: NodeId,
                  records: z.int(),
                  state: z.enum(['equal', 'behind', 'differs', 'unknown']),
                }),
              )
              .readonly(),
          }),
        )
        .readonly(),
      unreachable: Unreachable,
    }),
  }),

  summary: query({
    at: 'GET /api/cluster/summary',
    summary: 'The digest of each node and of its partitions',
    needs: 'observe',
    input: NoInput,
    output: NodeSummary.array(),
  }),

  metrics: query({
    at: 'GET /metrics',
    alsoAt: 'GET /actuator/prometheus',
    summary: 'Metrics in the Prometheus text format',
    needs: 'observe',
    input: NoInput,
    output: Text,
  }),
};
