/** Handlers for anti-entropy calls. */

import { MendlogError } from '@mendlog/core';
import type { Job } from '@mendlog/core/repair';
import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.js';
import type { AntiEntropy } from '../../../repair/anti-entropy/anti-entropy.js';
import type { Nodes } from '../cluster-nodes.js';
import type { antiEntropy as declared, Jobs } from './procedures.js';

type JobEntry = Jobs['jobs'][number];

export function jobsOnNode(antiEntropy: AntiEntropy): Handlers<typeof declared> {
  return {
    jobs({ status, limit, cursor }) {
      const matching = antiEntropy
        .list()
        .filter(({ job }) => status === undefined || job.status === status)
        .map(({ job, waitingFor }) => entryOf(job, waitingFor))
        .filter((job) => cursor === undefined || cursorOf(job) < cursor);
      return pageOf(matching, limit);
    },
    trigger: async ({ partitionId, ...options }) => ({
      jobIds: await antiEntropy.trigger(partitionId, options),
    }),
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

/** Running jobs continue to completion. */
function setPaused(antiEntropy: AntiEntropy, paused: boolean): { paused: boolean } {
  antiEntropy.setPaused(paused);
  return { paused };
}

export function jobsOnGateway(nodes: Nodes): LocalHandlers<typeof declared> {
  const { peers } = nodes;
  return {
    async jobs(input) {
      const { responses, ...rest } = await nodes.callAll((call) => call.antiEntropy.jobs.query(input));
      return { ...merged(responses, input.limit), ...rest };
    },

    async trigger(input) {
      if (input.partitionId !== undefined)
        return await nodes.forward(input.partitionId, (call) => call.antiEntropy.trigger.mutate(input));
      const { responses } = await nodes.callAll((call) => call.antiEntropy.trigger.mutate(input));
      return { jobIds: responses.flatMap(({ jobIds }) => jobIds) };
    },

    async preview(input) {
      const { responses } = await nodes.callAll((call) => call.antiEntropy.preview.query(input));
      return { pairs: responses.flatMap(({ pairs }) => pairs) };
    },

    /** Only the node that executes a job knows it. */
    async cancel(input) {
      for (const nodeId of peers.nodeIds.filter((id) => peers.isAlive(id))) {
        try {
          return await nodes.callTo(nodeId).antiEntropy.cancel.mutate(input);
        } catch (thrown) {
          if (!(thrown instanceof MendlogError) || thrown.code !== 'NOT_FOUND') throw thrown;
        }
      }
      throw new MendlogError('NOT_FOUND', `unknown job ${input.jobId}`);
    },

    async pause() {
      await nodes.callAll((call) => call.antiEntropy.pause.mutate());
      return { paused: true };
    },
    async resume() {
      await nodes.callAll((call) => call.antiEntropy.resume.mutate());
      return { paused: false };
    },
  };
}

function entryOf(job: Job, waitingFor: string | null): JobEntry {
  return {
    id: job.id,
    // The first node of a job executes it.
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

/** A job's sort key, used for paging and for merging the pages of several nodes. */
function cursorOf(job: Pick<JobEntry, 'createdAt' | 'id'>): string {
  return `${job.createdAt}_${job.id}`;
}

function pageOf(matching: readonly JobEntry[], limit: number, isMoreElsewhere = false): Jobs {
  const jobs = matching.slice(0, limit);
  const last = jobs.at(-1);
  const isMore = matching.length > limit || isMoreElsewhere;
  return { jobs, ...(isMore && last !== undefined ? { next: cursorOf(last) } : {}) };
}

/** Merges the nodes' pages, newest first. Cursors sort by creation time on every node. */
function merged(pages: readonly Jobs[], limit: number): Jobs {
  const all = pages.flatMap(({ jobs }) => jobs).sort((a, b) => (cursorOf(a) < cursorOf(b) ? 1 : -1));
  return pageOf(
    all,
    limit,
    pages.some(({ next }) => next !== undefined),
  );
}
