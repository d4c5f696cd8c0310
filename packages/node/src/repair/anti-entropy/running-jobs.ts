/**
 * Tracks the job attempts in flight, and the progress of unfinished jobs. Stopping an attempt aborts its transfers and
 * returns its jobs to the queue at once, so a paused job holds no resources. A job resumes by comparing again, which
 * skips the records that have arrived.
 */
import { type Job, JobMeter, type JobPace, type ProgressReport } from '@mendlog/core/repair';
import type { Clock } from '@mendlog/transport/runtime';
import { stoppedByOperator } from '../copying/interruption.ts';
import type { JobQueue } from './job-queue.ts';

export class RunningJobs {
  readonly #clock: Clock;
  readonly #queue: JobQueue;
  readonly #attempts = new Map<AbortController, readonly Job[]>();
  /** The latest attempt of each job. A job that leaves its batch may begin another attempt before the batch ends. */
  readonly #latest = new Map<string, { readonly attempt: AbortController; readonly meter: JobMeter }>();

  constructor(clock: Clock, queue: JobQueue) {
    this.#clock = clock;
    this.#queue = queue;
  }

  /**
   * Registers an attempt of these jobs, until the result is disposed. Once the returned signal has aborted, the attempt
   * must not change the status of its jobs.
   */
  begin(jobs: readonly Job[]): { readonly signal: AbortSignal } & Disposable {
    const attempt = new AbortController();
    this.#attempts.set(attempt, jobs);
    for (const { id } of jobs) {
      const meter = this.#latest.get(id)?.meter ?? new JobMeter();
      meter.start(this.#clock.now());
      this.#latest.set(id, { attempt, meter });
    }
    return {
      signal: attempt.signal,
      [Symbol.dispose]: () => {
        this.#attempts.delete(attempt);
        for (const job of jobs) if (this.#queue.current(job).finishedAtMs !== undefined) this.forget(job);
      },
    };
  }

  /** Stops each attempt with a job that matches `isMeant`. The other jobs of its batch are requeued and run again. */
  stop(isMeant: (job: Job) => boolean): void {
    for (const [attempt, jobs] of this.#attempts) {
      if (!jobs.some(isMeant)) continue;
      attempt.abort(stoppedByOperator());
      for (const job of jobs) if (this.#latest.get(job.id)?.attempt === attempt) this.#queue.takeBack(job);
    }
  }

  report({ id }: Job, peerId: string, report: ProgressReport): void {
    this.#latest.get(id)?.meter.add(peerId, report, this.#clock.now());
  }

  forget({ id }: Job): void {
    this.#latest.delete(id);
  }

  /** A job's rate and remaining work. Undefined for a job that has ended. */
  paceOf({ id, status, finishedAtMs }: Job): JobPace | undefined {
    if (finishedAtMs !== undefined) return undefined;
    const meter = this.#latest.get(id)?.meter;
    if (meter !== undefined && status === 'RUNNING') return meter.pace(this.#clock.now());
    return { recordsLeft: meter?.recordsLeft, recordsPerSecond: 0, bytesPerSecond: 0, timeLeftMs: undefined };
  }

  /** An estimate of the records that the started, unfinished jobs have yet to copy. */
  get recordsLeft(): number {
    return [...this.#latest.values()].reduce((sum, { meter }) => sum + (meter.recordsLeft ?? 0), 0);
  }
}
