/**
 * Takes repair jobs from the queue and runs them.
 *
 *   pending jobs --batch--> compared together (batch-comparison.ts) --equal now--> done
 *                                                                   \--> a session each
 *
 * One job or batch runs at a time. One that waits only for slow peers continues in the background (peer-visits.ts).
 */

import { isJobDue, type Job } from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { JobAttempts, type JobAttemptsOptions } from './job-attempts.ts';
import type { JobQueue } from './job-queue.ts';

type JobRunnerOptions = Omit<JobAttemptsOptions, 'isClosed'>;

const UNRECORDED_PAUSE_MS = 5000;
/** Divergence sessions move little data and mostly wait for round trips, so they run concurrently. */
const DIVERGENCES_MAX = 128;
const TICK_MS = 500;

export class JobRunner {
  readonly #runtime: Runtime;
  readonly #options: JobRunnerOptions;
  readonly #queue: JobQueue;
  readonly #attempts: JobAttempts;
  readonly #ticks: Task;
  #paused = false;
  #running: Promise<void> | undefined;
  readonly #background = new Set<Promise<void>>();

  constructor(options: JobRunnerOptions) {
    const { queue } = options;
    this.#options = options;
    this.#runtime = options.runtime;
    this.#queue = queue;
    this.#attempts = new JobAttempts({ ...options, isClosed: () => this.isClosed });
    this.#ticks = tasksOf(options.runtime).every('repair-jobs', TICK_MS, () => {
      queue.reconsider();
      this.#startDue();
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
    const hold = this.#queue.holdOn(job);
    if (hold !== undefined) return hold;
    if (this.#paused) return 'resume: anti-entropy is paused';
    const isAnyAlive = job.left.some((nodeId) => this.#options.peers.isAlive(nodeId));
    if (!isAnyAlive && job.reason !== 'manual' && job.left.length > 0)
      return `${job.left.join(', ')} to be alive`;
    if (!isJobDue(job, this.#runtime.wallMs()))
      return `the next attempt at ${new Date(job.notBeforeMs).toISOString()}`;
    const occupied = this.#queue.blockersOf(job);
    if (occupied.length > 0) return `another job's transfer with ${occupied.join(', ')}`;
    return this.#running === undefined ? 'its turn' : 'the job that is running';
  }

  async close(): Promise<void> {
    this.#ticks.stop();
    await Promise.allSettled([this.#running, ...this.#background]);
  }

  /** Starts the next due jobs, unless others are running. */
  runNext(): void {
    tasksOf(this.#runtime).run('repair-jobs', () => this.#startDue());
  }

  #startDue(): void {
    if (this.isClosed || this.#paused || this.#running !== undefined) return;
    const { jobs, isAlone } = this.#queue.take();
    const [first] = jobs;
    if (first === undefined) return;
    const onWaiting = (): void => {
      if (this.#running !== running) return;
      this.#background.add(running);
      this.#running = undefined;
      this.#queue.reconsider();
      this.runNext();
    };
    const running: Promise<void> = (
      isAlone ? this.#attempts.alone(first, onWaiting) : this.#attempts.together(jobs, onWaiting)
    )
      .then(() => this.#queue.pruneFinished())
      .catch((error: unknown) => {
        this.#options.log.warn('anti-entropy jobs could not be recorded', { jobs: jobs.length, error });
        // Most likely the disk is full: retry after a pause.
        this.#queue.postpone(jobs, UNRECORDED_PAUSE_MS);
      })
      .finally(() => {
        if (!this.#background.delete(running)) this.#running = undefined;
        this.runNext();
      });
    running.catch((error: unknown) => tasksOf(this.#runtime).onUnexpected('repair-jobs', error));
    // Jobs that were interrupted or failed resume one at a time. If they shared a slow link, all might time out again
    // before transferring any records.
    const isConcurrent = isAlone && first.reason === 'divergence' && first.error === undefined;
    if (isConcurrent && this.#background.size < DIVERGENCES_MAX) {
      this.#background.add(running);
      this.runNext();
    } else this.#running = running;
  }
}
