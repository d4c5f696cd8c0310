/** Which jobs are next: many whose partitions are compared together, or one that needs sessions. */
import { type Job, type JobList, nextJobs } from '@mendlog/core';

/** Jobs whose partitions are compared together. */
const TOGETHER_MAX = 256;

export interface JobBatch {
  readonly jobs: readonly Job[];
  /** There is one, and its partition needs a session with each node. */
  readonly isAlone: boolean;
}

export class RepairScheduler {
  readonly #jobs: JobList;
  readonly #isAlive: (nodeId: string) => boolean;
  /** The ids of the next ones, in order: to find them takes a look at all. */
  #next: string[] = [];
  /** Jobs whose partitions need a session each. */
  readonly #alone = new Set<string>();

  constructor(jobs: JobList, isAlive: (nodeId: string) => boolean) {
    this.#jobs = jobs;
    this.#isAlive = isAlive;
  }

  /** A job has come, or what one waits for may have: the order is another one. */
  changed(): void {
    this.#next = [];
  }

  /** The partition of this job is not compared together with others any more. */
  leaveAlone(id: string): void {
    this.#alone.add(id);
  }

  cancelled(id: string): void {
    this.#alone.delete(id);
  }

  /** No job where none is due. */
  take(nowMs: number): JobBatch {
    if (this.#waiting().length === 0)
      this.#next = nextJobs(this.#runnable(), nowMs, TOGETHER_MAX).map(({ id }) => id);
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

  /** As they are now: one that waits may have been given more nodes. */
  #waiting(): Job[] {
    return this.#next.flatMap((id) => {
      const job = this.#jobs.get(id);
      return job?.status === 'PENDING' ? job : [];
    });
  }

  /** What was asked for by hand is tried, and says why it fails; everything else waits for a node of its. */
  *#runnable(): Generator<Job> {
    for (const job of this.#jobs.all()) {
      const { left, reason } = job;
      if (reason === 'manual' || left.length === 0 || left.some(this.#isAlive)) yield job;
    }
  }
}
