/** Pauses, resumes and cancels single jobs of this node. Each takes effect at once, and resolves when it is stored. */
import { MendlogError, type Store } from '@mendlog/core';
import { type Job, jobCancelled, jobPaused, jobResumed } from '@mendlog/core/repair';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Log } from '../../common/log.js';
import type { Peers } from '../../peers/peers.js';
import type { Placement } from '../../peers/placement.js';
import type { PausedJobs } from '../../protocol/node-status.js';
import type { JobQueue } from './job-queue.js';
import type { PurgeAdoption } from './purge-adoption.js';
import type { RunningJobs } from './running-jobs.js';

interface JobControlOptions {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly peers: Peers;
  readonly placement: Placement;
  readonly log: Log;
  readonly queue: JobQueue;
  readonly running: RunningJobs;
  readonly purges: PurgeAdoption;
}

const JOBS_SHOWN_MAX = 10;
/** Shorter than the time for which another node waits for the response. */
const STORE_MS_MAX = 1500;

/** Its methods reject with NOT_FOUND, JOB_NOT_WAITING if the job has ended, or WRITE_TIMEOUT if the disk hangs. */
export class JobControl {
  readonly #options: JobControlOptions;

  constructor(options: JobControlOptions) {
    this.#options = options;
  }

  /** Undefined if no job is held back. */
  get paused(): PausedJobs | undefined {
    const { queue } = this.#options;
    const held = [...queue.jobs.all()].filter((job) => queue.holdOn(job) !== undefined);
    const first = held
      .slice(0, JOBS_SHOWN_MAX)
      .map(({ id, partition }) => ({ jobId: id, partitionId: partition }));
    return held.length === 0 ? undefined : { count: held.length, first };
  }

  async pause(jobId: string): Promise<void> {
    await this.#save([jobPaused(this.#stopped(this.#unfinished(jobId)))], `job ${jobId} is paused`);
  }

  /** Also ends whatever holds back the other jobs of the partition. */
  async resume(jobId: string): Promise<void> {
    const { queue } = this.#options;
    const { partition } = this.#unfinished(jobId);
    queue.holds.lift(partition);
    const paused = queue.jobs.openOf(partition).filter(({ isPaused }) => isPaused);
    await this.#save(paused.map(jobResumed), `job ${jobId} is resumed`);
  }

  async cancel(jobId: string): Promise<void> {
    const { runtime, queue, running } = this.#options;
    let job = this.#unfinished(jobId);
    this.#expectDispensable(job);
    // Withdrawing a request that never ran says nothing about automatic repair.
    if (job.reason !== 'manual' || job.startedAtMs !== undefined) {
      job = this.#stopped(job);
      queue.holds.cancelled(job.partition, runtime.now());
    }
    running.forget(job);
    queue.forget(job);
    await this.#save([jobCancelled(job, runtime.wallMs())], `job ${jobId} is cancelled`);
  }

  async #save(jobs: readonly Job[], outcome: string): Promise<void> {
    const { runtime, peers, queue } = this.#options;
    const why = `${outcome}, but the disk of ${peers.self} has not stored that yet, so a restart may undo it`;
    await new Promise((resolve, reject) => {
      const timer = runtime.setTimeout(() => reject(new MendlogError('WRITE_TIMEOUT', why)), STORE_MS_MAX);
      Promise.all(jobs.map((job) => queue.save(job)))
        .finally(() => runtime.clearTimeout(timer))
        .then(resolve, reject);
    });
  }

  #unfinished(jobId: string): Job {
    const job = this.#options.queue.jobs.get(jobId);
    if (job === undefined) throw new MendlogError('NOT_FOUND', `there is no job ${jobId}`);
    if (job.finishedAtMs === undefined) return job;
    throw new MendlogError('JOB_NOT_WAITING', `job ${jobId} has already ended: it is ${job.status}`);
  }

  /** Detection compares only replicas, and a move discards other nodes' records once they have no job. */
  #expectDispensable(job: Job): void {
    const { store, peers, placement, queue } = this.#options;
    const { id, partition } = job;
    if (placement.replicaSet(partition).includes(peers.self)) return;
    if (!store.summary(partition)?.records || queue.leftOf(job).length === 0) return;
    throw new MendlogError(
      'JOB_NOT_WAITING',
      `job ${id} delivers records of ${partition} that only ${peers.self} may have, and nothing would replace it: pause it instead`,
    );
  }

  /** Stops the job and the automatic jobs of its partition, and returns its pending state. */
  #stopped(job: Job): Job {
    const { peers, queue, running, purges, log } = this.#options;
    const { id, partition } = job;
    running.stop((other) => other.id === id || (other.partition === partition && other.reason !== 'manual'));
    queue.reconsider();
    // A replica that the job has asked to raise its purge watermark copies by itself.
    purges.stop(partition);
    for (const peer of job.left) {
      if (!peers.isAlive(peer) || !peers.features.has(peer, 'hasJobControl')) continue;
      peers
        .connectionTo(peer)
        .call.peer.stopAdoption.mutate({ partition })
        .catch((error: unknown) => log.debug('a peer was not notified of a stopped job', { peer, error }));
    }
    return queue.current(job);
  }
}
