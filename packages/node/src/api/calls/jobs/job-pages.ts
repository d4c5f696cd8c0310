/** Turns a node's jobs into pages, and merges the pages of several nodes. */
import type { ListedJob } from '../../../repair/anti-entropy/anti-entropy.ts';
import type { Jobs, JobsQuery } from './procedures.ts';

type JobEntry = Jobs['jobs'][number];

export function jobsPage(all: readonly ListedJob[], { status, limit, cursor }: JobsQuery): Jobs {
  const matching = all
    .filter(({ job }) => status === undefined || job.status === status)
    .map(entryOf)
    .filter((job) => cursor === undefined || cursorOf(job) < cursor);
  return pageOf(matching, limit);
}

function entryOf({ job, waitingFor, isHeld, pace }: ListedJob): JobEntry {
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
    ...(isHeld && { isPaused: true }),
    ...(pace && {
      progress: {
        recordsTotal: pace.recordsLeft === undefined ? null : job.recordsRepaired + pace.recordsLeft,
        recordsPerSecond: Math.round(10 * pace.recordsPerSecond) / 10,
        bytesPerSecond: Math.round(pace.bytesPerSecond),
        timeLeftMs: pace.timeLeftMs ?? null,
      },
    }),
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
export function mergedPages(pages: readonly Jobs[], limit: number): Jobs {
  const all = pages.flatMap(({ jobs }) => jobs).sort((a, b) => (cursorOf(a) < cursorOf(b) ? 1 : -1));
  return pageOf(
    all,
    limit,
    pages.some(({ next }) => next !== undefined),
  );
}
