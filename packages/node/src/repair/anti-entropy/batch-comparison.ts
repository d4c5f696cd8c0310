/**
 * Tracks the comparison of many jobs' partitions in one batch with each job's remaining nodes. Partitions in which
 * records were transferred are compared again, so that those records reach every replica.
 */
import type { ExchangeOutcome, Job } from '@mendlog/core/repair';

export class BatchComparison {
  /** The nodes that each job has yet to be compared with. No two jobs have the same partition. */
  readonly #due: Map<Job, Set<string>>;
  readonly #left: Job[] = [];

  constructor(jobs: readonly Job[]) {
    this.#due = new Map(jobs.map((job) => [job, new Set(job.left)]));
  }

  /** The jobs that have needed no session so far. */
  get jobs(): Job[] {
    return [...this.#due.keys()];
  }

  isDue(job: Job, nodeId: string): boolean {
    return this.#due.get(job)?.has(nodeId) === true;
  }

  /** Returns the jobs that are due for a comparison with this node, and marks them as visited. */
  takeDue(nodeId: string): Job[] {
    return this.jobs.filter((job) => this.#due.get(job)?.delete(nodeId));
  }

  /** Removes and returns the jobs that need their own session with at least one node. */
  takeLeft(): Job[] {
    return this.#left.splice(0);
  }

  /**
   * Records the outcome of an exchange for these jobs, which is undefined if the exchange failed. Returns whether any
   * job needs more comparisons.
   */
  compared(jobs: readonly Job[], outcome: ExchangeOutcome | undefined): boolean {
    let hasMoved = false;
    for (const job of jobs.filter((one) => this.#due.has(one))) {
      const found = outcome?.equal.get(job.partition);
      if (found === undefined) {
        this.#due.delete(job);
        this.#left.push(job);
      } else if (found.missingHere + found.missingThere > 0) {
        this.#due.set(job, new Set(job.left));
        hasMoved = true;
      }
    }
    return hasMoved;
  }
}
