/**
 * Decides which pending jobs an operator holds back. Detection would replace a paused or cancelled job within seconds,
 * so the automatic jobs of its partition wait too: until it is resumed, or for CANCEL_HOLD_MS. Times are monotonic.
 */
import type { JobList } from './job-list.js';
import type { Job } from './job-states.js';

const CANCEL_HOLD_MS = 300_000;

export class JobHolds {
  readonly #jobs: JobList;
  /** By partition, in the order in which they end. */
  readonly #untilMs = new Map<string, number>();

  constructor(jobs: JobList) {
    this.#jobs = jobs;
  }

  cancelled(partition: string, nowMs: number): void {
    for (const [name, untilMs] of this.#untilMs) {
      if (untilMs > nowMs) break;
      this.#untilMs.delete(name);
    }
    this.#untilMs.delete(partition);
    this.#untilMs.set(partition, nowMs + CANCEL_HOLD_MS);
  }

  /** Ends the wait after a cancellation, by default for all partitions. */
  lift(partition?: string): void {
    if (partition === undefined) this.#untilMs.clear();
    else this.#untilMs.delete(partition);
  }

  /** What the job waits for; undefined if it is not held. */
  reasonFor(job: Job, nowMs: number): string | undefined {
    if (job.status !== 'PENDING') return undefined;
    if (job.isPaused) return 'resume: the job is paused';
    return job.reason === 'manual' ? undefined : this.onPartition(job.partition, nowMs);
  }

  /** What the automatic repair of a partition waits for; undefined if it is not held. */
  onPartition(partition: string, nowMs: number): string | undefined {
    const paused = this.#jobs.openOf(partition).find(({ isPaused }) => isPaused);
    if (paused !== undefined) return `resume: job ${paused.id} of this partition is paused`;
    const leftMs = (this.#untilMs.get(partition) ?? nowMs) - nowMs;
    if (leftMs <= 0) return undefined;
    return `resume, or ${Math.ceil(leftMs / 1000)} s: a job of this partition was cancelled`;
  }
}
