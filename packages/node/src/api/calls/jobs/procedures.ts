/** Anti-entropy jobs: each compares a partition across replicas and copies the missing records. */
import { JOB_REASONS, JOB_STATUSES } from '@mendlog/core/repair';
import { z } from 'zod';
import { NodeId, NoInput, PageLimit, PartitionId, Unreachable } from '../../../protocol/schemas.js';
import { mutation, query } from '../json-call.js';

const JobsQueryShape = z.strictObject({
  status: z.enum(JOB_STATUSES).optional(),
  limit: PageLimit.default(100),
  cursor: z.string().max(200).optional(),
});
export type JobsQuery = z.infer<typeof JobsQueryShape>;

const JobsPage = z.object({
  jobs: z.array(
    z.object({
      id: z.string(),
      /** The node that executes the job. */
      node: NodeId,
      partitionId: PartitionId,
      nodes: z.array(NodeId),
      reason: z.enum(JOB_REASONS),
      priority: z.int(),
      status: z.enum(JOB_STATUSES),
      attempts: z.int(),
      createdAt: z.string(),
      startedAt: z.string().nullable(),
      finishedAt: z.string().nullable(),
      recordsCompared: z.int(),
      recordsRepaired: z.int(),
      bytesSent: z.int(),
      bytesReceived: z.int(),
      error: z.string().nullable(),
      waitingFor: z.string().nullable(),
    }),
  ),
  next: z.string().optional(),
  unreachable: Unreachable,
});
export type Jobs = z.infer<typeof JobsPage>;

const TriggerShape = z.strictObject({
  partitionId: PartitionId.optional(),
  nodes: z.array(NodeId).min(1).max(100).optional(),
  priority: z.int().min(0).max(1000).optional(),
});
export type Trigger = z.infer<typeof TriggerShape>;

const PreviewShape = z.object({
  /** For each pair of this node and a peer, the number of records missing on each side. */
  pairs: z.array(
    z.object({
      partitionId: PartitionId,
      node: NodeId,
      peer: NodeId,
      missingOnNode: z.int(),
      missingOnPeer: z.int(),
    }),
  ),
});
export type Preview = z.infer<typeof PreviewShape>;

const Paused = z.object({ paused: z.boolean() });

export const antiEntropy = {
  jobs: query({
    at: 'GET /api/coordinator/jobs',
    summary: 'List anti-entropy jobs, newest first',
    needs: 'observe',
    route: 'local',
    scope: 'cluster',
    input: JobsQueryShape,
    output: JobsPage,
  }),

  trigger: mutation({
    at: 'POST /api/coordinator/trigger',
    summary: 'Queue anti-entropy jobs',
    needs: 'operate',
    route: 'local',
    scope: 'cluster',
    audit: true,
    input: TriggerShape,
    output: z.object({ jobIds: z.array(z.string()) }),
    status: 202,
    errors: ['NOT_FOUND', 'DISK_FULL', 'DISK_FAILED'],
  }),

  preview: query({
    at: 'GET /api/coordinator/preview',
    summary: 'Preview the records that anti-entropy would repair',
    needs: 'observe',
    route: 'local',
    scope: 'cluster',
    input: z.strictObject({ partitionId: PartitionId.optional() }),
    output: PreviewShape,
    errors: ['READ_TIMEOUT'],
  }),

  cancel: mutation({
    at: 'POST /api/coordinator/cancel',
    summary: 'Cancel a pending job',
    needs: 'operate',
    route: 'local',
    scope: 'cluster',
    audit: true,
    input: z.strictObject({ jobId: z.string().max(100) }),
    output: z.object({ cancelled: z.string() }),
    errors: ['NOT_FOUND', 'JOB_NOT_WAITING', 'DISK_FULL', 'DISK_FAILED'],
  }),

  pause: mutation({
    at: 'POST /api/coordinator/pause',
    summary: 'Pause anti-entropy jobs',
    needs: 'operate',
    route: 'local',
    scope: 'cluster',
    audit: true,
    input: NoInput,
    output: Paused,
  }),

  resume: mutation({
    at: 'POST /api/coordinator/resume',
    summary: 'Resume anti-entropy jobs',
    needs: 'operate',
    route: 'local',
    scope: 'cluster',
    audit: true,
    input: NoInput,
    output: Paused,
  }),
};
