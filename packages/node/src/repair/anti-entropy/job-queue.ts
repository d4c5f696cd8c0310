/**
 * The repair jobs of a node: pending, running and recently finished. A job is persisted before it runs, and survives
 * a restart. Requests for the same partition and reason are merged.
 */

import { MendlogError } from '@mendlog/core';
import {
  type Job,
  JobHolds,
  JobList,
  type JobProgress,
  type JobReason,
  type JobStatus,
  jobAfterRestart,
  jobMoved,
  jobStopped,
  newJob,
} from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { CommonParts } from '../../peers/common-parts.ts';
import { type JobBatch, JobBatcher } from './job-batcher.ts';
import type { PeerVisits } from './peer-visits.ts';

export interface JobQueueOptions extends CommonParts<'runtime' | 'store' | 'peers' | 'placement'> {
  readonly visits: Pick<PeerVisits, 'isOccupied'>;
  /** Whether this node may still hold partitions that the last membership change moved to other nodes. */
  readonly hasLeftovers: () => boolean;
}

const FINISHED_JOBS_KEPT_MAX = 1000;
/** Slack above the limit before old jobs are deleted, because finding the oldest scans all jobs. */
const FINISHED_JOBS_SPARE = 100;
const PENDING_JOBS_MAX = 10_000;

export class JobQueue {
  readonly #runtime: Runtime;
  readonly #options: JobQueueOptions;
  readonly #jobs = new JobList();
  readonly jobs: Pick<JobList, 'get' | 'all' | 'openOf'> = this.#jobs;
  readonly holds = new JobHolds(this.#jobs);
  readonly #scheduler: JobBatcher;
  readonly #onQueued: () => void;
  /** By job ID, the slow nodes that an unfinished job is waiting for after it has visited its other nodes. */
  readonly #awaited = new Map<string, readonly string[]>();

  /** `onQueued` is called once a new or extended job is persisted. */
  constructor(options: JobQueueOptions, onQueued: () => void) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#onQueued = onQueued;
    this.#scheduler = new JobBatcher(this.#jobs, {
      isAlive: (nodeId) => options.peers.isAlive(nodeId),
      leftOf: (job) => this.leftOf(job),
      isBlocked: (job) => this.holdOn(job) !== undefined || this.blockersOf(job).length > 0,
    });
    for (const job of options.store.jobs()) this.#jobs.put(jobAfterRestart(job));
  }

  /**
   * Queues a job and resolves to its ID. If the partition has a pending job with the same reason, that job is reused
   * where possible.
   */
  async add(partition: string, reason: JobReason, options: JobOptions = {}): Promise<string> {
    const self = this.#options.peers.self;
    const others = this.othersOf(partition);
    const chosen = [...new Set(options.nodes ?? others)].filter((nodeId) => others.includes(nodeId));
    if (chosen.length === 0 && options.nodes !== undefined) {
      throw new MendlogError(
        'BAD_REQUEST',
        `${options.nodes.join(', ')}: name a replica of ${partition} other than ${self}, which runs the comparison`,
      );
    }
    const open = this.#jobs.openOf(partition).filter((job) => job.reason === reason);
    // A recovering store repeats its request until it has caught up, so a running job needs no successor.
    const running = open.find(({ status }) => status === 'RUNNING');
    if (running !== undefined && reason === 'new-store') return running.id;
    const pending = open.filter(({ status }) => status === 'PENDING');
    if (reason !== 'new-store') for (const job of pending) this.waitFor(job, []);
    // Reuse a pending job, unless it covers fewer nodes or has a lower priority.
    const same = pending.find(
      ({ left, priority }) =>
        priority >= (options.priority ?? 0) && chosen.every((nodeId) => left.includes(nodeId)),
    );
    if (same !== undefined) return same.id;
    // Automatic jobs are merged, one per partition and reason: such a job may wait days for a dead node, and
    // must compare with the other nodes again in the meantime.
    const [narrower] = pending;
    if (narrower !== undefined && reason !== 'manual') {
      const left = [...new Set([...narrower.left, ...chosen])];
      this.#scheduler.changed();
      await this.save({ ...narrower, left, priority: Math.max(narrower.priority, options.priority ?? 0) });
      this.#onQueued();
      return narrower.id;
    }
    if (this.#jobs.counts.PENDING >= PENDING_JOBS_MAX)
      throw new MendlogError('OVERLOADED', 'too many anti-entropy jobs are waiting');
    const nodes = [self, ...chosen];
    const job = newJob(
      { id: this.#runtime.randomUUID(), partition, nodes, reason, priority: options.priority },
      this.#runtime.wallMs(),
    );
    this.#scheduler.changed();
    await this.save(job);
    this.#onQueued();
    return job.id;
  }

  /** Why an operator's pause or cancellation keeps the job from running, if it does. */
  holdOn(job: Job): string | undefined {
    return this.holds.reasonFor(job, this.#runtime.now());
  }

  /** Requeues a job whose attempt was stopped, unless it has ended or is queued already. */
  takeBack({ id }: Job): void {
    const running = this.#jobs.get(id);
    if (running?.status !== 'RUNNING') return;
    const job = jobStopped(running);
    this.waitFor(job, []);
    this.updateAndStore(job);
  }

  /**
   * Updates a job in memory, and stores it in the background. Unlike with `save`, the change stays even if the flush
   * fails, because pausing and resuming must work on a full disk too.
   */
  updateAndStore(job: Job): void {
    this.#jobs.put(job);
    this.#scheduler.changed();
    this.#options.store.putJob(job).catch(() => {});
  }

  /** Drops the scheduling state of a job that is cancelled. */
  forget(job: Job): void {
    this.#scheduler.cancelled(job.id);
    this.waitFor(job, []);
  }

  /** The jobs to run next; none if no job is due. */
  take(): JobBatch {
    return this.#scheduler.take(this.#runtime.wallMs());
  }

  /** Makes `take` look at all jobs again: a backoff may have ended, or a node may be back. */
  reconsider(): void {
    this.#scheduler.changed();
  }

  /** Requeues, in memory, a job that a batch could not finish. It runs alone next time. */
  retryAlone(job: Job): void {
    this.#scheduler.leaveAlone(job.id);
    this.waitFor(job, []);
    this.#jobs.put(job);
  }

  /** Requeues these jobs in memory, except those that have finished. */
  postpone(jobs: readonly Job[], delayMs: number): void {
    const notBeforeMs = this.#runtime.wallMs() + delayMs;
    for (const { id } of jobs) {
      const job = this.#jobs.get(id);
      if (job?.status === 'PENDING' || job?.status === 'RUNNING')
        this.#jobs.put({ ...job, status: 'PENDING', notBeforeMs });
    }
  }

  /** Notes that only these slow nodes keep a job from ending. */
  waitFor({ id }: Job, nodeIds: readonly string[]): void {
    if (nodeIds.length === 0) this.#awaited.delete(id);
    else this.#awaited.set(id, nodeIds);
  }

  /**
   * Returns the live nodes that a job needs next if all are busy with other jobs' slow transfers, and otherwise none.
   */
  blockersOf(job: Job): readonly string[] {
    const { peers, visits } = this.#options;
    const needed = this.#neededBy(job).filter((nodeId) => peers.isAlive(nodeId));
    return needed.every((nodeId) => visits.isOccupied(nodeId)) ? needed : [];
  }

  #neededBy({ id, left }: Job): readonly string[] {
    return this.#awaited.get(id) ?? left;
  }

  /** Returns the latest state of a job, including the progress made since `job` was read. */
  current(job: Job): Job {
    return this.#jobs.get(job.id) ?? job;
  }

  /** Adds to a job's progress, in memory only. */
  addProgress({ id }: Job, progress: JobProgress): void {
    const job = this.#jobs.get(id);
    if (job !== undefined) this.#jobs.put(jobMoved(job, progress));
  }

  /** Updates a job in memory only. */
  update(job: Job): void {
    this.#jobs.put(job);
  }

  /** Persists a job. Memory is updated first, so that concurrent callers see the job, and rolled back on failure. */
  async save(job: Job): Promise<void> {
    const before = this.#jobs.get(job.id);
    this.#jobs.put(job);
    try {
      await this.#options.store.putJob(job);
    } catch (error) {
      if (before === undefined) this.#jobs.delete(job.id);
      // An operator may have stopped the job meanwhile.
      else if (job.status !== 'RUNNING' || this.current(job).status === 'RUNNING') this.#jobs.put(before);
      throw error;
    }
  }

  async pruneFinished(): Promise<void> {
    const { COMPLETED, FAILED, CANCELLED } = this.#jobs.counts;
    if (COMPLETED + FAILED + CANCELLED < FINISHED_JOBS_KEPT_MAX + FINISHED_JOBS_SPARE) return;
    const finished = this.newestFirst().filter(({ finishedAtMs }) => finishedAtMs !== undefined);
    const ids = finished.slice(FINISHED_JOBS_KEPT_MAX).map(({ id }) => id);
    if (ids.length === 0) return;
    await this.#options.store.deleteJobs(ids);
    for (const id of ids) this.#jobs.delete(id);
  }

  countByStatus(): Record<JobStatus, number> {
    return { ...this.#jobs.counts };
  }

  /** The age of the oldest pending job; 0 if there is none. */
  oldestPendingMs(): number {
    const nowMs = this.#runtime.wallMs();
    let oldestAtMs = nowMs;
    for (const { status, createdAtMs } of this.#jobs.all())
      if (status === 'PENDING') oldestAtMs = Math.min(oldestAtMs, createdAtMs);
    return nowMs - oldestAtMs;
  }

  newestFirst(): Job[] {
    return [...this.#jobs.all()].sort((a, b) => b.createdAtMs - a.createdAtMs || (a.id < b.id ? 1 : -1));
  }

  /** Whether a pending or running job of the partition has yet to visit all of these nodes. */
  covers(partition: string, nodeIds: readonly string[]): boolean {
    return this.#jobs
      .openOf(partition)
      .some((job) => nodeIds.every((nodeId) => this.#neededBy(job).includes(nodeId)));
  }

  /** The partitions of the jobs that still have nodes to visit. */
  openPartitions(): string[] {
    return [...this.#jobs.all()]
      .filter((job) => job.status === 'RUNNING' || (job.status === 'PENDING' && this.leftOf(job).length > 0))
      .map(({ partition }) => partition);
  }

  /**
   * The nodes that a job has yet to compare with. After a membership change, a job skips former replicas: the purge
   * fences that they still have would be taken as proof that they took part in purges that they have missed.
   */
  leftOf({ partition, left }: Job): readonly string[] {
    const { store, peers, placement, hasLeftovers } = this.#options;
    if (peers.view.epoch === 0) return left;
    const replicas = placement.replicaSet(partition);
    // Records that were written here before the partition was created must still reach its replicas.
    const { records = 0, fencedTo = 0 } = replicas.includes(peers.self)
      ? {}
      : (store.summary(partition) ?? {});
    const isStray =
      records > 0 &&
      fencedTo === 0 &&
      !hasLeftovers() &&
      !placement.newReplicas(partition).includes(peers.self);
    if (!replicas.includes(peers.self) && !isStray) return [];
    const { gone = [] } = peers.view.current.move ?? {};
    return left.filter(
      (nodeId) => replicas.includes(nodeId) && (!gone.includes(nodeId) || peers.isAlive(nodeId)),
    );
  }

  /** The replicas that this node compares a partition with. */
  othersOf(partition: string): string[] {
    const { peers, placement } = this.#options;
    return placement.replicaSet(partition).filter((nodeId) => nodeId !== peers.self);
  }
}

export interface JobOptions {
  /** Compare only with these replicas, in addition to the one that runs the job. */
  readonly nodes?: string[] | undefined;
  readonly priority?: number | undefined;
}
