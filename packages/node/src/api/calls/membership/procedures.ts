/** Membership calls: add and remove nodes, and change the replication factor, while the cluster serves. */

import { MEMBERS_MAX, MOVE_PHASES } from '@mendlog/core/cluster';
import { z } from 'zod';
import { NodeId, NoInput, ReplicationFactor } from '../../../protocol/schemas.ts';
import { mutation, OBSERVE, OPERATE, query } from '../json-call.ts';

const NodeIds = z.array(NodeId).max(MEMBERS_MAX).readonly().optional();

const Change = z.strictObject({
  /** The IDs of nodes to add, which were started with `join`. */
  add: NodeIds,
  /** The IDs of nodes to remove, once their data has been moved. */
  remove: NodeIds,
  /** The IDs of nodes to remove without waiting for them, because they may be permanently down. */
  gone: NodeIds,
  /** The new replication factor of the partitions that have none of their own. */
  replicationFactor: ReplicationFactor.optional(),
  /** Limits the rate at which each node copies. */
  bytesPerSecond: z.int().min(1000).optional(),
  /** Only checks the change and estimates it. */
  dryRun: z.boolean().optional(),
});
export type MembershipRequest = z.input<typeof Change>;

const Plan = z.object({
  /** Identifies the change in the status. */
  id: z.int(),
  /** The members after the change. */
  nodes: z.array(NodeId),
  /** The replication factor after the change. */
  replicationFactor: z.int(),
  /** The uncompressed size of all records to copy. */
  bytes: z.int(),
  /** The partitions and bytes to copy to each node. */
  transfers: z.array(z.object({ node: NodeId, partitions: z.int(), bytes: z.int() })).readonly(),
});
/** What a change of the members would copy, as estimated by `client.cluster.plan()`. */
export type MembershipPlan = z.infer<typeof Plan>;

const Status = z.object({
  /** The version number of the membership. 0 while the membership still comes from the configured peer list. */
  epoch: z.int(),
  replicationFactor: z.int(),
  nodes: z.array(
    z.object({
      id: NodeId,
      url: z.string(),
      zone: z.string().optional(),
      role: z.enum(['member', 'joining', 'leaving', 'gone', 'waiting']),
      status: z.enum(['UP', 'DOWN']),
      /** What prevents the node from taking part in a membership change. */
      problem: z.string().optional(),
    }),
  ),
  /** The change in progress. */
  change: z
    .object({
      id: z.int(),
      phase: z.enum(MOVE_PHASES),
      replicationFactor: z.int(),
      /** The bytes to copy, as estimated when the change began. Later writes can make `copiedBytes` exceed it. */
      bytes: z.int(),
      copiedBytes: z.int(),
      /** The nodes that have not finished this phase. */
      waitsFor: z.array(NodeId),
    })
    .optional(),
  lastChange: z.object({ id: z.int(), outcome: z.enum(['committed', 'aborted']) }).optional(),
});
/** The members of the cluster, and the change in progress. */
export type MembershipStatus = z.infer<typeof Status>;

export const membership = {
  status: query({
    at: 'GET /api/membership',
    summary: 'Get the members, the nodes that wait to be added, and the change in progress',
    ...OBSERVE,
    input: NoInput,
    output: Status,
  }),

  change: mutation({
    at: 'POST /api/membership/change',
    summary: 'Begin to add or remove nodes, or to change the replication factor',
    ...OPERATE,
    audit: true,
    input: Change,
    output: Plan,
    errors: ['NOT_FOUND', 'TOO_FEW_NODES', 'UNAVAILABLE', 'WRITE_TIMEOUT'],
  }),

  abort: mutation({
    at: 'POST /api/membership/abort',
    summary: 'Abort the membership change in progress',
    ...OPERATE,
    audit: true,
    input: NoInput,
    output: Status,
    errors: ['NOT_FOUND', 'UNAVAILABLE', 'WRITE_TIMEOUT'],
  }),
};
