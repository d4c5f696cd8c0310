/**
 * Runs one attempt of a job, or of a batch of jobs, and records the outcome.
 *
 * A job compares one partition between this node and each live replica. Peers are revisited while a visit
 * changes anything, so that every record reaches every replica. A peer that is down does not block the
 * others: the job then waits for that peer only, or fails if it was started manually.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import {
  type Job,
  type JobProgress,
  jobCompleted,
  jobFailed,
  jobInterrupted,
  jobLeft,
  jobStarted,
} from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import { isInterruption } from '../copying/interruption.ts';
import { BatchComparison } from './batch-comparison.ts';
import type { Comparisons, Supervision } from './comparisons.ts';
import type { JobQueue } from './job-queue.ts';
import type { PeerVisits } from './peer-visits.ts';
import type { RunningJobs } from './running-jobs.ts';

export interface JobAttemptsOptions extends CommonParts<'runtime' | 'log' | 'metrics' | 'peers'> {
  readonly queue: JobQueue;
  readonly comparisons: Comparisons;
  readonly visits: PeerVisits;
  readonly running: RunningJobs;
  readonly isClosed: () => boolean;
}

const NO_PROGRESS: JobProgress = { recordsCompared: 0, recordsRepaired: 0, bytesSent: 0, bytesReceived: 0 };

type PlacementCheck = (job: Job, nodeId: string) => boolean;

interface Attempt {
  readonly signal: AbortSignal;
  readonly isStillPlaced: PlacementCheck;
  readonly onWaiting: () => void;
}

/**
 * The nodes that an attempt could not compare with: those that are down, and those busy with another job's transfer.
 */
interface Unvisited {
  readonly dead: readonly string[];
  readonly occupied: readonly string[];
}

/**
 * Runs attempts of repair jobs. together() and alone() both call `onWaiting` once only slow peers remain, and reject if
 * a job cannot be stored.
 */
export class JobAttempts {
  readonly #options: JobAttemptsOptions;

  constructor(options: JobAttemptsOptions) {
    this.#options = options;
  }

  /**
   * Runs a batch of jobs, which share their exchanges with each peer. A job that needs a session is requeued to run
   * alone. The RUNNING state is not persisted: if the node stops, the jobs safely start over.
   */
  async together(waiting: readonly Job[], onWaiting: () => void): Promise<void> {
    const { runtime, peers, queue, visits, running } = this.#options;
    using attempt = running.begin(waiting);
    const { signal } = attempt;
    const startedMs = runtime.now();
    const jobs = waiting.map((job) => jobStarted(job, runtime.wallMs()));
    for (const job of jobs) queue.update(job);
    const nodes = [...new Set(jobs.flatMap(({ left }) => left))].filter((nodeId) => peers.isAlive(nodeId));
    const isStillPlaced = this.#placementCheck();
    const batch = new BatchComparison(jobs);
    const retryAlone = (job: Job): void => queue.retryAlone(jobLeft(queue.current(job), job.left));
    const skipped = await visits.run({
      nodes,
      visit: async (nodeId) => {
        const due = batch.takeDue(nodeId);
        const isPossible = due.length > 0 && due.every((job) => isStillPlaced(job, nodeId));
        return batch.compared(due, isPossible ? await this.#exchange(nodeId, due, signal) : undefined);
      },
      onWaiting(nodeIds) {
        if (signal.aborted) return onWaiting();
        batch.takeLeft().forEach(retryAlone);
        for (const job of batch.jobs) queue.waitFor(job, nodeIds);
        onWaiting();
      },
    });
    if (signal.aborted) return;
    batch.takeLeft().forEach(retryAlone);
    await Promise.all(
      batch.jobs.map(async (job) => {
        const dead = job.left.filter((nodeId) => !nodes.includes(nodeId));
        const occupied = skipped.filter((nodeId) => batch.isDue(job, nodeId));
        if (dead.length > 0 && job.reason === 'manual') retryAlone(job);
        else await this.#end(job, { dead, occupied }, startedMs);
      }),
    );
  }

  /** Runs one job, with range streaming and a session for each peer. */
  async alone(waiting: Job, onWaiting: () => void): Promise<void> {
    const { runtime, queue, running, isClosed } = this.#options;
    using attempt = running.begin([waiting]);
    const { signal } = attempt;
    const job = jobStarted(waiting, runtime.wallMs());
    const startedMs = runtime.now();
    const isStillPlaced = this.#placementCheck();
    await queue.save(job);
    let isEnding = false;
    try {
      const { dead, occupied } = await this.#reconcile(job, { signal, isStillPlaced, onWaiting });
      if (signal.aborted) return;
      if (dead.length > 0 && job.reason === 'manual')
        throw new MendlogError('UNREACHABLE', `${dead.join(', ')} cannot be reached`);
      isEnding = true;
      await this.#end(job, { dead, occupied }, startedMs);
    } catch (thrown) {
      // The job is stored as RUNNING, and starts over after a restart.
      if (isClosed()) return;
      // A stopped job is already back in the queue. But a failure to store the job's end has rolled it back to RUNNING,
      // so that failure must be handled even if the job was stopped since.
      if (!signal.aborted || isEnding) await this.#fail(job, toMendlogError(thrown), startedMs);
    }
  }

  #exchange(nodeId: string, jobs: readonly Job[], signal: AbortSignal): ReturnType<Comparisons['exchange']> {
    const partitions = jobs.map(({ partition }) => partition);
    return this.#options.comparisons.exchange(nodeId, partitions, this.#supervision(nodeId, jobs, signal));
  }

  async #reconcile(job: Job, { signal, isStillPlaced, onWaiting }: Attempt): Promise<Unvisited> {
    const { peers, queue, comparisons, visits } = this.#options;
    const dead = job.left.filter((nodeId) => !peers.isAlive(nodeId));
    const failures = new Map<string, unknown>();
    const occupied = await visits.run({
      nodes: job.left.filter((nodeId) => !dead.includes(nodeId)),
      visit: async (peerId) => {
        try {
          if (failures.has(peerId) || !isStillPlaced(job, peerId)) return false;
          return await comparisons.reconcile(job, peerId, this.#supervision(peerId, [job], signal));
        } catch (thrown) {
          failures.set(peerId, thrown);
          return false;
        }
      },
      onWaiting(nodeIds) {
        if (!signal.aborted) queue.waitFor(job, nodeIds);
        onWaiting();
      },
    });
    // Thrown last, so that one failing peer does not block the others.
    for (const failure of failures.values()) throw failure;
    return { dead, occupied };
  }

  async #end(started: Job, { dead, occupied }: Unvisited, startedMs: number): Promise<void> {
    const { runtime, queue, metrics } = this.#options;
    const job = queue.current(started);
    queue.waitFor(job, occupied);
    // If a busy node was skipped, keep all nodes in the job: the records fetched from it must still reach the others.
    const left = occupied.length > 0 ? job.left : dead;
    if (left.length > 0) return await queue.save(jobLeft(job, left));
    metrics.jobEnded('completed', (runtime.now() - startedMs) / 1000);
    await queue.save(jobCompleted(job, runtime.wallMs()));
  }

  async #fail(started: Job, error: MendlogError, startedMs: number): Promise<void> {
    const { runtime, queue, metrics, log } = this.#options;
    const job = queue.current(started);
    const fields = { job: job.id, partition: job.partition, error: error.message };
    queue.waitFor(job, []);
    const hasProgressed = job.recordsRepaired > started.recordsRepaired;
    if (isInterruption(error) && (hasProgressed || job.reason !== 'manual')) {
      log.info('an anti-entropy job was interrupted and will resume', fields);
      return await queue.save(jobInterrupted(job, error.message, runtime.wallMs()));
    }
    log.warn('an anti-entropy job failed', fields);
    metrics.jobEnded('failed', (runtime.now() - startedMs) / 1000);
    await queue.save(jobFailed(job, { error: error.message, jitter: runtime.random() }, runtime.wallMs()));
  }

  #supervision(peerId: string, jobs: readonly Job[], signal: AbortSignal): Supervision {
    const { queue, metrics, running } = this.#options;
    const byPartition = new Map(jobs.map((job) => [job.partition, job]));
    return {
      signal,
      onProgress(partition, more) {
        const job = byPartition.get(partition);
        if (job === undefined) return;
        const progress = { ...NO_PROGRESS, ...more };
        metrics.repaired(progress.recordsRepaired, {
          sent: progress.bytesSent,
          received: progress.bytesReceived,
        });
        queue.addProgress(job, progress);
        running.report(job, peerId, more);
      },
    };
  }

  /**
   * Returns a function that tells whether a job that starts now should still compare with a node. A membership change
   * may end while the job runs, after which that node may not be a replica of the partition.
   */
  #placementCheck(): PlacementCheck {
    const { view } = this.#options.peers;
    const { epoch } = view;
    // @mutation job-outlasts-move
    return (job, nodeId) =>
      view.epoch === epoch || !job.left.includes(nodeId) || this.#options.queue.leftOf(job).includes(nodeId);
  }
}
