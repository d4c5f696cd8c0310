/** Anti-entropy jobs: each compares a partition across replicas and copies the missing records. */
import { JOB_REASONS, JOB_STATUSES } from '@mendlog/core/repair';
import { z } from 'zod';
import { NodeId, NoInput, PageLimit, PartitionId, Unreachable } from '../../../protocol/schemas.ts';
import { mutation, OBSERVE, OPERATE, query } from '../json-call.ts';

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
      /** Present on a pending job that is paused individually, or held back after a cancellation. */
      isPaused: z.literal(true).optional(),
      /** The job's progress, with rates over the last ten seconds. Absent once the job has ended. */
      progress: z
        .object({
          /** An estimate of what `recordsRepaired` will reach. Null until the job has compared digests. */
          recordsTotal: z.int().nullable(),
          recordsPerSecond: z.number(),
          bytesPerSecond: z.int(),
          /** The estimated time until the job completes. Null while no records are being transferred. */
          timeLeftMs: z.int().nullable(),
        })
        .optional(),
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
  unreachable: Unreachable,
});
export type Preview = z.infer<typeof PreviewShape>;

const Paused = z.object({ paused: z.boolean() });
const PausedNodes = Paused.extend({ unreachable: Unreachable });
/** The result of pausing or resuming repair. Unreachable nodes adopt the change when they return. */
export type PauseResult = z.infer<typeof PausedNodes>;

const OneJob = z.strictObject({ jobId: z.string().max(100) });
const Cancelled = z.object({ cancelled: z.string() });

/** The policy of every call that starts or stops repairs. */
const CONTROL = { ...OPERATE, audit: true } as const;

const JOB_CONTROL = {
  ...CONTROL,
  errors: ['NOT_FOUND', 'JOB_NOT_WAITING', 'WRITE_TIMEOUT', 'DISK_FULL', 'DISK_FAILED'],
} as const;

/** The calls for repair jobs. They cover the whole cluster, on a node as on a gateway. */
export const jobs = {
  list: query({
    at: 'GET /api/jobs',
    summary: 'List the repair jobs of all nodes with their progress, newest first',
    ...OBSERVE,
    // This call waits for calls that take a query slot on the other nodes, so it must not hold one itself.
    takesSlot: false,
    input: JobsQueryShape,
    output: JobsPage,
  }),

  trigger: mutation({
    ...CONTROL,
    at: 'POST /api/jobs/trigger',
    summary: 'Queue a repair job for every partition, on all nodes',
    input: NoInput,
    output: z.object({ jobIds: z.array(z.string()), unreachable: Unreachable }),
    status: 202,
  }),

  pause: mutation({
    ...JOB_CONTROL,
    at: 'POST /api/jobs/pause',
    summary: 'Pause one repair job, or repair on all nodes',
    input: OneJob.partial(),
    output: PausedNodes,
  }),

  resume: mutation({
    ...JOB_CONTROL,
    at: 'POST /api/jobs/resume',
    summary: 'Resume one repair job, or repair on all nodes',
    input: OneJob.partial(),
    output: PausedNodes,
  }),

  cancel: mutation({
    ...JOB_CONTROL,
    at: 'POST /api/jobs/cancel',
    summary: 'Cancel a pending or running repair job on any node',
    input: OneJob,
    output: Cancelled,
  }),
};

/** The anti-entropy calls. On a node they cover only that node, and on a gateway the whole cluster. */
export const antiEntropy = {
  jobs: query({
    at: 'GET /api/coordinator/jobs',
    summary: 'List anti-entropy jobs, newest first',
    ...OBSERVE,
    input: JobsQueryShape,
    output: JobsPage,
  }),

  trigger: mutation({
    at: 'POST /api/coordinator/trigger',
    summary: 'Queue anti-entropy jobs',
    ...CONTROL,
    input: TriggerShape,
    output: z.object({ jobIds: z.array(z.string()) }),
    status: 202,
    errors: ['NOT_FOUND', 'DISK_FULL', 'DISK_FAILED'],
  }),

  preview: query({
    at: 'GET /api/coordinator/preview',
    summary: 'Preview the records that anti-entropy would repair',
    ...OBSERVE,
    input: z.strictObject({ partitionId: PartitionId.optional() }),
    output: PreviewShape,
    errors: ['READ_TIMEOUT'],
  }),

  cancel: mutation({
    ...JOB_CONTROL,
    at: 'POST /api/coordinator/cancel',
    summary: 'Cancel a pending or running job',
    input: OneJob,
    output: Cancelled,
  }),

  pause: mutation({
    at: 'POST /api/coordinator/pause',
    summary: 'Pause anti-entropy jobs',
    ...CONTROL,
    input: NoInput,
    output: Paused,
  }),

  resume: mutation({
    at: 'POST /api/coordinator/resume',
    summary: 'Resume anti-entropy jobs',
    ...CONTROL,
    input: NoInput,
    output: Paused,
  }),
};
