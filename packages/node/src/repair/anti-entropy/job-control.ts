/**
 * Pauses, resumes and cancels single repair jobs, which also holds or releases the other jobs of their partitions
 * (core's paused-job-holds.ts). Each command takes effect at once, and resolves when it is stored.
 */

import { MendlogError } from '@mendlog/core';
import {
  holdEnded,
  type Job,
  jobCancelled,
  jobPaused,
  jobResumed,
  PAUSED_PARTITIONS_MAX,
  type PartitionHold,
} from '@mendlog/core/repair';
import { endsWithin } from '@mendlog/transport/timed-waits';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { PausedJobs } from '../../protocol/node-status.ts';
import type { JobQueue } from './job-queue.ts';
import type { PartitionHolds } from './partition-holds.ts';
import type { RunningJobs } from './running-jobs.ts';

interface JobControlOptions extends CommonParts<'runtime' | 'store' | 'peers' | 'placement'> {
  readonly queue: JobQueue;
  readonly running: RunningJobs;
  readonly holds: PartitionHolds;
  /** Whether all repair is paused on this node. */
  readonly isPaused: () => boolean;
}

const JOBS_SHOWN_MAX = 10;
/** How long a command waits for the disk. This is less than a node that forwards the command waits for the response. */
const STORE_MS_MAX = 1500;

/**
 * Executes an operator's commands on repair jobs. Its methods reject with NOT_FOUND, JOB_NOT_WAITING if the job
 * has ended, or WRITE_TIMEOUT if the disk hangs.
 */
export class JobControl {
  readonly #options: JobControlOptions;

  constructor(options: JobControlOptions) {
    this.#options = options;
  }

  /** A summary of the paused jobs. Undefined if no job is held back. */
  get paused(): PausedJobs | undefined {
    const { queue, holds } = this.#options;
    const held = [...queue.jobs.all()]
      .filter((job) => queue.holdOn(job) !== undefined)
      .map(({ id, partition }) => ({ jobId: id, partitionId: partition }));
    for (const { jobId, partition } of this.#orphans())
      if (!held.some(({ partitionId }) => partitionId === partition))
        held.push({ jobId, partitionId: partition });
    const first = held
      .slice(0, JOBS_SHOWN_MAX)
      .map((job) =>
        holds.of(job.partitionId)?.state === 'cancelled' ? { ...job, isCancelled: true as const } : job,
      );
    return held.length === 0 ? undefined : { count: held.length, first };
  }

  /** Pauses a job and the repair of its partition. Rejects with OVERLOADED if too many partitions are paused. */
  async pause(jobId: string): Promise<void> {
    const { queue, running, holds } = this.#options;
    const job = this.#unfinished(jobId);
    if (holds.paused.filter(({ partition }) => partition !== job.partition).length >= PAUSED_PARTITIONS_MAX)
      throw new MendlogError(
        'OVERLOADED',
        `the repair of ${PAUSED_PARTITIONS_MAX} partitions is paused: resume one, or pause all jobs`,
      );
    running.stop(({ id }) => id === jobId);
    const hold = holds.next(job, 'paused');
    await Promise.all([
      this.#save([jobPaused(queue.current(job), hold)], `job ${jobId} is paused`),
      holds.spread(hold),
    ]);
  }

  /** Resumes a job, and ends whatever holds back the other jobs of its partition. */
  async resume(jobId: string): Promise<void> {
    const { queue, holds } = this.#options;
    const { partition } = this.#orphans().find((hold) => hold.jobId === jobId) ?? this.#unfinished(jobId);
    const hold = holds.of(partition);
    const paused = queue.jobs.openOf(partition).filter(({ isPaused }) => isPaused);
    await Promise.all([
      this.#save(paused.map(jobResumed), `job ${jobId} is resumed`),
      hold && holds.spread(holdEnded(hold)),
    ]);
  }

  async cancel(jobId: string): Promise<void> {
    const { runtime, queue, running, holds } = this.#options;
    const job = this.#unfinished(jobId);
    this.#expectDispensable(job);
    const hold = this.#holdAfterCancelling(job);
    running.stop(({ id }) => id === jobId);
    running.forget(job);
    queue.forget(job);
    await Promise.all([
      this.#save([jobCancelled(queue.current(job), runtime.wallMs())], `job ${jobId} is cancelled`),
      hold && holds.spread(hold),
    ]);
  }

  /** The hold that a partition gets when this job is cancelled. Undefined if the partition stays as it is. */
  #holdAfterCancelling(job: Job): PartitionHold | undefined {
    const { queue, holds, isPaused } = this.#options;
    const known = holds.of(job.partition);
    if (known?.state === 'paused' && known.jobId !== job.id) return undefined;
    const paused = queue.jobs.openOf(job.partition).find(({ id, isPaused }) => isPaused && id !== job.id);
    if (paused !== undefined) return holds.next(paused, 'paused');
    if (job.reason !== 'manual' || job.startedAtMs !== undefined || isPaused())
      return holds.next(job, 'cancelled');
    // Outside a pause, cancelling a manual job that never ran only withdraws the request.
    return known?.state === 'paused' ? holdEnded(known) : undefined;
  }

  /**
   * Returns the active holds whose job is cancelled, gone, or on a node that is down. This node reports
   * and resumes them on that job's behalf.
   */
  #orphans(): PartitionHold[] {
    const { peers, queue, holds } = this.#options;
    return holds.active.filter(({ node, jobId }) =>
      node === peers.self ? queue.jobs.get(jobId)?.status !== 'PENDING' : !peers.isAlive(node),
    );
  }

  async #save(jobs: readonly Job[], outcome: string): Promise<void> {
    const { runtime, peers, queue } = this.#options;
    const why = `${outcome}, but the disk of ${peers.self} has not stored that yet, so a restart may undo it`;
    const saving = Promise.all(jobs.map((job) => queue.save(job)));
    if (!(await endsWithin(runtime, STORE_MS_MAX, saving))) throw new MendlogError('WRITE_TIMEOUT', why);
  }

  #unfinished(jobId: string): Job {
    const job = this.#options.queue.jobs.get(jobId);
    if (job === undefined) throw new MendlogError('NOT_FOUND', `there is no job ${jobId}`);
    if (job.finishedAtMs === undefined) return job;
    throw new MendlogError('JOB_NOT_WAITING', `job ${jobId} has already ended: it is ${job.status}`);
  }

  /**
   * Throws JOB_NOT_WAITING if the job must not be cancelled, because it delivers records from a node that is not a
   * replica. Nothing would replace it: divergence detection compares only replicas, and a membership change discards
   * such records once they have no job.
   */
  #expectDispensable(job: Job): void {
    const { store, peers, placement, queue } = this.#options;
    const { id, partition } = job;
    if (placement.replicaSet(partition).includes(peers.self)) return;
    if (!store.summary(partition)?.records || queue.leftOf(job).length === 0) return;
    throw new MendlogError(
      'JOB_NOT_WAITING',
      `job ${id} delivers records of ${partition} that only ${peers.self} may have, and nothing would replace it: pause it instead`,
    );
  }
}
