/** What answers calls about anti-entropy: the node that runs the jobs of a partition. */
import { type Job, MendlogError } from '@mendlog/core';
import type { AntiEntropy } from '../../replication/anti-entropy/job-coordinator.js';
import type { Handlers } from '../../replication/protocol/handler-types.js';
import type { Nodes } from '../cluster-nodes.js';
import type { antiEntropy as declared, Jobs } from './procedures.js';

type ShownJob = Jobs['jobs'][number];

export function jobsOnNode(antiEntropy: AntiEntropy): Handlers<typeof declared> {
  return {
    jobs({ status, limit, cursor }) {
      const matching = antiEntropy
        .list()
        .filter(({ job }) => status === undefined || job.status === status)
        .map(({ job, waitingFor }) => shown(job, waitingFor))
        .filter((job) => cursor === undefined || cursorOf(job) < cursor);
      return pageOf(matching, limit);
    },
    trigger: async ({ partitionId, ...how }) => ({ jobIds: await antiEntropy.trigger(partitionId, how) }),
    async preview({ partitionId }) {
      const pairs = await antiEntropy.preview(partitionId);
      return { pairs: pairs.map(({ partition, ...pair }) => ({ partitionId: partition, ...pair })) };
    },
    async cancel({ jobId }) {
      await antiEntropy.cancel(jobId);
      return { cancelled: jobId };
    },
    pause: () => setPaused(antiEntropy, true),
    resume: () => setPaused(antiEntropy, false),
  };
}

/** Jobs that run go on to their end. */
function setPaused(antiEntropy: AntiEntropy, paused: boolean): { paused: boolean } {
  antiEntropy.setPaused(paused);
  return { paused };
}

export function jobsOnGateway(nodes: Nodes): Handlers<typeof declared> {
  const { peers } = nodes;
  return {
    async jobs(asked) {
      const { answers, ...rest } = await nodes.askAll((call) => call.antiEntropy.jobs.query(asked));
      return { ...merged(answers, asked.limit), ...rest };
    },

    async trigger(asked) {
      if (asked.partitionId !== undefined)
        return await nodes.replicaOf(asked.partitionId).antiEntropy.trigger.mutate(asked);
      const { answers } = await nodes.askAll((call) => call.antiEntropy.trigger.mutate(asked));
      return { jobIds: answers.flatMap(({ jobIds }) => jobIds) };
    },

    async preview(asked) {
      const { answers } = await nodes.askAll((call) => call.antiEntropy.preview.query(asked));
      return { pairs: answers.flatMap(({ pairs }) => pairs) };
    },

    /** Only the node that executes a job knows it. */
    async cancel(asked) {
      for (const nodeId of peers.nodeIds.filter((id) => peers.isAlive(id))) {
        try {
          return await nodes.callTo(nodeId).antiEntropy.cancel.mutate(asked);
        } catch (thrown) {
          if (!(thrown instanceof MendlogError) || thrown.code !== 'NOT_FOUND') throw thrown;
        }
      }
      throw new MendlogError('NOT_FOUND', `there is no job ${asked.jobId}`);
    },

    async pause() {
      await nodes.askAll((call) => call.antiEntropy.pause.mutate());
      return { paused: true };
    },
    async resume() {
      await nodes.askAll((call) => call.antiEntropy.resume.mutate());
      return { paused: false };
    },
  };
}

function shown(job: Job, waitingFor: string | null): ShownJob {
  return {
    id: job.id,
    // The executing node is the first of those that are compared.
    node: job.nodes[0] ?? '',
    partitionId: job.partition,
    nodes: [...job.nodes],
    reason: job.reason,
    priority: job.priority,
    status: job.status,
    attempts: job.attempts,
    createdAt: new Date(job.createdAtMs).toISOString(),
    startedAt: isoOrNull(job.startedAtMs),
    finishedAt: isoOrNull(job.finishedAtMs),
    recordsCompared: job.recordsCompared,
    recordsRepaired: job.recordsRepaired,
    bytesSent: job.bytesSent,
    bytesReceived: job.bytesReceived,
    error: job.error ?? null,
    waitingFor,
  };
}

function isoOrNull(timeMs: number | undefined): string | null {
  return timeMs === undefined ? null : new Date(timeMs).toISOString();
}

/** Where a job stands among all: pages are cut by it, and the pages of several nodes merge by it. */
function cursorOf(job: Pick<ShownJob, 'createdAt' | 'id'>): string {
  return `${job.createdAt}_${job.id}`;
}

function pageOf(matching: readonly ShownJob[], limit: number, isMoreElsewhere = false): Jobs {
  const jobs = matching.slice(0, limit);
  const last = jobs.at(-1);
  const isMore = matching.length > limit || isMoreElsewhere;
  return { jobs, ...(isMore && last !== undefined ? { next: cursorOf(last) } : {}) };
}

/** Newest first; the cursor is an order of creation, so the nodes' pages merge. */
function merged(pages: readonly Jobs[], limit: number): Jobs {
  const all = pages.flatMap(({ jobs }) => jobs).sort((a, b) => (cursorOf(a) < cursorOf(b) ? 1 : -1));
  return pageOf(
    all,
    limit,
    pages.some(({ next }) => next !== undefined),
  );
}
