/** Picks the next jobs: a batch that is compared together, or a single job that needs sessions. */
import { type Job, type JobList, nextJobs } from '@mendlog/core/repair';

const BATCH_JOBS_MAX = 256;

export interface JobBatch {
  readonly jobs: readonly Job[];
  /** The batch is a single job whose partition needs a session with each node. */
  readonly isAlone: boolean;
}

interface JobBatcherOptions {
  readonly isAlive: (nodeId: string) => boolean;
  /** The nodes that a job still has to visit. */
  readonly leftOf: (job: Job) => readonly string[];
  /** Whether a job has to wait for an operator, or for nodes that are busy with other jobs' transfers. */
  readonly isBlocked: (job: Job) => boolean;
}

export class JobBatcher {
  readonly #jobs: JobList;
  readonly #options: JobBatcherOptions;
  /** The IDs of the next jobs, in order. Cached, because finding them scans all jobs. */
  #next: string[] = [];
  /** Jobs whose partitions need a session each. */
  readonly #alone = new Set<string>();

  constructor(jobs: JobList, options: JobBatcherOptions) {
    this.#jobs = jobs;
    this.#options = options;
  }

  /** Invalidates the cached order: a job was added, or may have become runnable. */
  changed(): void {
    this.#next = [];
  }

  /** Excludes this job from batches. */
  leaveAlone(id: string): void {
    this.#alone.add(id);
  }

  cancelled(id: string): void {
    this.#alone.delete(id);
  }

  /** Takes the next jobs to run. Returns an empty batch if no job is due. */
  take(nowMs: number): JobBatch {
    if (this.#waiting().length === 0)
      this.#next = nextJobs(this.#runnable(), nowMs, BATCH_JOBS_MAX).map(({ id }) => id);
    const [first, ...others] = this.#waiting();
    if (first === undefined) return { jobs: [], isAlone: false };
    if (this.#alone.delete(first.id)) {
      this.#next = others.map(({ id }) => id);
      return { jobs: [first], isAlone: true };
    }
    this.#next = [];
    const byPartition = new Map([[first.partition, first]]);
    for (const job of others)
      if (!this.#alone.has(job.id) && !byPartition.has(job.partition)) byPartition.set(job.partition, job);
    return { jobs: [...byPartition.values()], isAlone: false };
  }

  /** Returns the cached next jobs that are still pending. Each is read again, because it may have gained nodes. */
  #waiting(): Job[] {
    return this.#next.flatMap((id) => {
      const job = this.#jobs.get(id);
      return job?.status === 'PENDING' ? { ...job, left: this.#options.leftOf(job) } : [];
    });
  }

  /**
   * Yields the pending jobs that are not blocked. An automatic job also waits until one of its nodes is up. A manual
   * job does not, so that it reports the failure.
   */
  *#runnable(): Generator<Job> {
    const { isAlive, leftOf, isBlocked } = this.#options;
    for (const job of this.#jobs.all()) {
      if (job.status !== 'PENDING' || isBlocked(job)) continue;
      const left = leftOf(job);
      if (job.reason === 'manual' || left.length === 0 || left.some(isAlive)) yield job;
    }
  }
}
