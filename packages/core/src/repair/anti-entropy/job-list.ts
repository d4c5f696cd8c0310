/** A node's repair jobs, indexed by ID. Unfinished jobs are also indexed by partition. */
import type { Job, JobStatus } from '../../ports/stored/repair.ts';

export class JobList {
  readonly #jobs = new Map<string, Job>();
  /** The IDs of pending and running jobs, by partition. */
  readonly #open = new Map<string, Set<string>>();
  readonly #counts = { PENDING: 0, RUNNING: 0, COMPLETED: 0, FAILED: 0, CANCELLED: 0 };

  get counts(): Readonly<Record<JobStatus, number>> {
    return this.#counts;
  }

  get(id: string): Job | undefined {
    return this.#jobs.get(id);
  }

  all(): Iterable<Job> {
    return this.#jobs.values();
  }

  /** A partition's pending and running jobs, oldest first. */
  openOf(partition: string): Job[] {
    return [...(this.#open.get(partition) ?? [])].flatMap((id) => this.#jobs.get(id) ?? []);
  }

  /** Adds a job, or replaces the one with the same ID. */
  put(job: Job): void {
    const before = this.#jobs.get(job.id);
    if (before !== undefined) this.#counts[before.status]--;
    this.#counts[job.status]++;
    this.#jobs.set(job.id, job);
    if (isOver(job)) this.#close(job);
    else this.#open.getOrInsertComputed(job.partition, () => new Set()).add(job.id);
  }

  delete(id: string): void {
    const job = this.#jobs.get(id);
    if (job === undefined) return;
    this.#counts[job.status]--;
    this.#jobs.delete(id);
    this.#close(job);
  }

  #close({ id, partition }: Job): void {
    const open = this.#open.get(partition);
    open?.delete(id);
    if (open?.size === 0) this.#open.delete(partition);
  }
}

function isOver({ status }: Job): boolean {
  return status !== 'PENDING' && status !== 'RUNNING';
}
