/** Which jobs are next: many whose partitions are compared together, or those that need sessions. */
import { type Job, type JobList, nextJobs } from '@mendlog/core';

/** Jobs whose partitions are compared together. */
const TOGETHER_MAX = 256;
/** Sessions for divergences move little and mostly wait for round trips, so they run side by side. */
const DIVERGENCES_MAX = 128;

export interface JobTurn {
  readonly jobs: readonly Job[];
  /** Each partition needs a session with each node. */
  readonly isAlone: boolean;
}

export class JobTurns {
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
  take(nowMs: number): JobTurn {
    if (this.#waiting().length === 0)
      this.#next = nextJobs(this.#runnable(), nowMs, TOGETHER_MAX).map(({ id }) => id);
    const [first, ...others] = this.#waiting();
    if (first === undefined) return { jobs: [], isAlone: false };
    const isAlone = this.#alone.has(first.id);
    const byPartition = new Map([[first.partition, first]]);
    for (const job of others) {
      const fits =
        !isAlone ||
        (first.reason === 'divergence' && job.reason === 'divergence' && byPartition.size < DIVERGENCES_MAX);
      if (fits && this.#alone.has(job.id) === isAlone && !byPartition.has(job.partition))
        byPartition.set(job.partition, job);
    }
    const jobs = [...byPartition.values()];
    for (const { id } of jobs) this.#alone.delete(id);
    this.#next = isAlone ? others.filter((job) => !jobs.includes(job)).map(({ id }) => id) : [];
    return { jobs, isAlone };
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
