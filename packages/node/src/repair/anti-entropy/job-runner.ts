/**
 * Takes repair jobs from the queue and runs them.
 *
 *   pending jobs --batch--> compared together (batch-comparison.ts) --equal now--> done
 *                                                                   \--> a session each
 *
 * A job compares one partition between this node and each live replica. Peers are revisited while a visit
 * changes anything, so that every record reaches every replica. A peer that is down does not block the
 * others: the job then waits for that peer only, or fails if it was started manually.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import {
  isJobDue,
  type Job,
  type JobProgress,
  jobCompleted,
  jobFailed,
  jobLeft,
  jobMoved,
  jobStarted,
} from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import { PeriodicTask } from '../../common/periodic-task.js';
import type { Peers } from '../../peers/peers.js';
import type { ReplicationMetrics } from '../../ports/metrics.js';
import { compareBatch, VISITS_MAX } from './batch-comparison.js';
import type { Comparisons } from './comparisons.js';
import type { JobQueue } from './job-queue.js';

export interface JobRunnerOptions {
  readonly runtime: Runtime;
  readonly peers: Peers;
  readonly metrics: ReplicationMetrics;
  readonly log: Log;
  /** Jobs wait while this node is overloaded. */
  readonly isBusy: () => boolean;
}

const UNRECORDED_PAUSE_MS = 5000;
/** Divergence sessions move little data and mostly wait for round trips, so they run concurrently. */
const DIVERGENCES_MAX = 128;
const TICK_MS = 500;

const NO_PROGRESS: JobProgress = { recordsCompared: 0, recordsRepaired: 0, bytesSent: 0, bytesReceived: 0 };

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };

type PlacementCheck = (job: Job, nodeId: string) => boolean;

export class JobRunner {
  readonly #runtime: Runtime;
  readonly #options: JobRunnerOptions;
  readonly #queue: JobQueue;
  readonly #comparisons: Comparisons;
  readonly #ticks: PeriodicTask;
  #paused = false;
  #running: Promise<void> | undefined;
  readonly #divergences = new Set<Promise<void>>();

  constructor(options: JobRunnerOptions, queue: JobQueue, comparisons: Comparisons) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#queue = queue;
    this.#comparisons = comparisons;
    this.#ticks = new PeriodicTask(options.runtime, TICK_MS, () => {
      queue.reconsider();
      this.runNext();
    });
  }

  get isClosed(): boolean {
    return this.#ticks.isClosed;
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  setPaused(paused: boolean): void {
    this.#paused = paused;
    this.runNext();
  }

  /** Why a pending job is not running; null for any other job. */
  waitingFor(job: Job): string | null {
    if (job.status !== 'PENDING') return null;
    if (this.#paused) return 'resume: anti-entropy is paused';
    const isAnyAlive = job.left.some((nodeId) => this.#options.peers.isAlive(nodeId));
    if (!isAnyAlive && job.reason !== 'manual' && job.left.length > 0)
      return `${job.left.join(', ')} to be alive`;
    if (!isJobDue(job, this.#runtime.wallMs()))
      return `the next attempt at ${new Date(job.notBeforeMs).toISOString()}`;
    return this.#running === undefined ? 'its turn' : 'the job that is running';
  }

  async close(): Promise<void> {
    this.#ticks.stop();
    await Promise.all([this.#running, ...this.#divergences]);
  }

  /** Starts the next due jobs, unless others are running. */
  runNext(): void {
    if (this.isClosed || this.#paused || this.#running !== undefined || this.#options.isBusy()) return;
    const { jobs, isAlone } = this.#queue.take();
    const [first] = jobs;
    if (first === undefined) return;
    const running: Promise<void> = (isAlone ? this.#run(first) : this.#runTogether(jobs))
      .catch((error: unknown) => {
        this.#options.log.warn('anti-entropy jobs could not be recorded', { jobs: jobs.length, error });
        // Most likely the disk is full: retry after a pause.
        this.#queue.postpone(jobs, UNRECORDED_PAUSE_MS);
      })
      .finally(() => {
        if (!this.#divergences.delete(running)) this.#running = undefined;
        this.runNext();
      });
    if (isAlone && first.reason === 'divergence' && this.#divergences.size < DIVERGENCES_MAX) {
      this.#divergences.add(running);
      this.runNext();
    } else this.#running = running;
  }

  /** The RUNNING state is not persisted: if the node stops, the jobs safely start over. */
  async #runTogether(waiting: readonly Job[]): Promise<void> {
    const { metrics, peers } = this.#options;
    const startedMs = this.#runtime.now();
    const jobs = waiting.map((job) => jobStarted(job, this.#runtime.wallMs()));
    for (const job of jobs) this.#queue.update(job);
    const nodes = new Set(jobs.flatMap(({ left }) => left).filter((nodeId) => peers.isAlive(nodeId)));
    const isStillPlaced = this.#placementCheck();
    const compared = await compareBatch(jobs, {
      nodes,
      exchange: (nodeId, partitions) =>
        jobs.every((job) => isStillPlaced(job, nodeId))
          ? this.#comparisons.exchange(nodeId, partitions)
          : Promise.resolve(undefined),
    });
    const ended: Job[] = [];
    const sum = { recordsRepaired: 0, sent: 0, received: 0 };
    for (const job of jobs) {
      const { progress, isLeft = true } = compared.get(job.partition) ?? { progress: NO_PROGRESS };
      sum.recordsRepaired += progress.recordsRepaired;
      sum.sent += progress.bytesSent;
      sum.received += progress.bytesReceived;
      const dead = job.left.filter((nodeId) => !nodes.has(nodeId));
      if (isLeft || (dead.length > 0 && job.reason === 'manual')) {
        this.#queue.retryAlone(jobLeft(job, progress, job.left));
      } else if (dead.length > 0) ended.push(jobLeft(job, progress, dead));
      else {
        ended.push(jobCompleted(job, progress, this.#runtime.wallMs()));
        metrics.jobEnded('completed', (this.#runtime.now() - startedMs) / 1000);
      }
    }
    metrics.repaired(sum.recordsRepaired, sum);
    await Promise.all(ended.map((job) => this.#queue.save(job)));
    await this.#queue.pruneFinished();
  }

  async #run(waiting: Job): Promise<void> {
    const job = jobStarted(waiting, this.#runtime.wallMs());
    const startedMs = this.#runtime.now();
    const progress = { recordsCompared: 0, recordsRepaired: 0, bytesSent: 0, bytesReceived: 0 };
    const { log, metrics } = this.#options;
    const isStillPlaced = this.#placementCheck();
    await this.#queue.save(job);
    try {
      const dead = await this.#reconcile(job, progress, isStillPlaced);
      if (dead.length > 0 && job.reason === 'manual')
        throw new MendlogError('UNREACHABLE', `${dead.join(', ')} cannot be reached`);
      const ended =
        dead.length > 0 ? jobLeft(job, progress, dead) : jobCompleted(job, progress, this.#runtime.wallMs());
      await this.#queue.save(ended);
      if (dead.length === 0) metrics.jobEnded('completed', (this.#runtime.now() - startedMs) / 1000);
    } catch (thrown) {
      // The job is stored as RUNNING, and starts over after a restart.
      if (this.isClosed) return;
      const { message } = toMendlogError(thrown);
      log.warn('an anti-entropy job failed', { job: job.id, partition: job.partition, error: message });
      metrics.jobEnded('failed', (this.#runtime.now() - startedMs) / 1000);
      const failure = { error: message, jitter: this.#runtime.random(), progress };
      await this.#queue.save(jobFailed(job, failure, this.#runtime.wallMs()));
    }
    await this.#queue.pruneFinished();
  }

  /** Updates the job's progress immediately, so that it is visible while the job runs. */
  #addProgress(job: Job, progress: Writable<JobProgress>, more: Partial<JobProgress>): void {
    const { recordsCompared = 0, recordsRepaired = 0, bytesSent = 0, bytesReceived = 0 } = more;
    progress.recordsCompared += recordsCompared;
    progress.recordsRepaired += recordsRepaired;
    progress.bytesSent += bytesSent;
    progress.bytesReceived += bytesReceived;
    this.#options.metrics.repaired(recordsRepaired, { sent: bytesSent, received: bytesReceived });
    this.#queue.update(jobMoved(job, progress));
  }

  /** Compares with the live nodes and returns the dead ones. Updates `progress` even if it fails. */
  async #reconcile(
    job: Job,
    progress: Writable<JobProgress>,
    isStillPlaced: PlacementCheck,
  ): Promise<string[]> {
    const { peers } = this.#options;
    const dead = job.left.filter((nodeId) => !peers.isAlive(nodeId));
    const alive = job.left.filter((nodeId) => !dead.includes(nodeId));
    const failures = new Map<string, MendlogError>();
    const onProgress = (more: Partial<JobProgress>): void => this.#addProgress(job, progress, more);
    for (let visit = 0; visit < VISITS_MAX; visit++) {
      let needsVisit = false;
      for (const peerId of alive) {
        if (failures.has(peerId) || !isStillPlaced(job, peerId)) continue;
        try {
          if (await this.#comparisons.reconcile(job, peerId, onProgress)) needsVisit = true;
        } catch (thrown) {
          failures.set(peerId, toMendlogError(thrown));
        }
      }
      if (!needsVisit) break;
    }
    // Thrown last, so that one failing peer does not block the others.
    for (const failure of failures.values()) throw failure;
    return dead;
  }

  /** Returns a check for a job that starts now. A move may end while it runs, and leave a node without the partition. */
  #placementCheck(): PlacementCheck {
    const { view } = this.#options.peers;
    const { epoch } = view;
    // @mutation job-outlasts-move
    return (job, nodeId) =>
      view.epoch === epoch || !job.left.includes(nodeId) || this.#queue.leftOf(job).includes(nodeId);
  }
}
