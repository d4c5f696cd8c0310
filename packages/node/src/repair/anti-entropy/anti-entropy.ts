/**
 * Anti-entropy as the rest of the node sees it. It sends each request for repair to the node that leads the
 * partition, and connects the parts that do the work:
 *
 *   requests, the schedule --> job-queue.ts --> job-runner.ts --> job-attempts.ts --> comparisons.ts
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import type { Job, JobPace, JobReason, PartitionHold } from '@mendlog/core/repair';
import { type Task, tasksOf, UNFINISHED } from '@mendlog/transport/tasks';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import { stoppedByOperator } from '../copying/interruption.ts';
import { Comparisons, type ComparisonsOptions } from './comparisons.ts';
import { JobControl } from './job-control.ts';
import { type JobOptions, JobQueue, type JobQueueOptions } from './job-queue.ts';
import { JobRunner } from './job-runner.ts';
import { PartitionHolds, type PartitionHoldsOptions } from './partition-holds.ts';
import { PeerVisits } from './peer-visits.ts';
import { RunningJobs } from './running-jobs.ts';

export interface AntiEntropyOptions
  extends Omit<ComparisonsOptions, 'leads' | 'peers'>,
    PartitionHoldsOptions,
    Omit<JobQueueOptions, 'visits'> {
  /** The interval between scheduled comparisons of all partitions; 0 disables them. */
  readonly intervalMs: number;
  /** Whether the divergence detector keeps up with a peer. Scheduled comparisons skip such peers. */
  readonly isVerified: (nodeId: string) => boolean;
  /** Whether the partition exists anywhere in the cluster. */
  readonly isKnown: (partition: string) => Promise<boolean>;
}

export interface ListedJob {
  readonly job: Job;
  readonly waitingFor: string | null;
  /** Whether an operator holds this job back, other than by the pause of all jobs. */
  readonly isHeld: boolean;
  readonly pace: JobPace | undefined;
}

export class AntiEntropy {
  readonly control: JobControl;
  readonly holds: PartitionHolds;
  readonly jobs: Pick<JobQueue, 'countByStatus' | 'oldestPendingMs' | 'openPartitions'>;
  readonly running: RunningJobs;
  /** The sessions that run outside the queue, with their partitions. */
  readonly #sessions = new Map<AbortController, string>();
  readonly #options: AntiEntropyOptions;
  readonly #comparisons: Comparisons;
  readonly #queue: JobQueue;
  readonly #runner: JobRunner;
  readonly #schedule: Task;

  constructor(options: AntiEntropyOptions) {
    this.#options = options;
    const visits = new PeerVisits(options.runtime);
    this.#queue = new JobQueue({ ...options, visits }, () => this.#runner.runNext());
    this.jobs = this.#queue;
    this.#comparisons = new Comparisons({ ...options, leads: (partition) => this.#leads(partition) });
    this.running = new RunningJobs(options.runtime, this.#queue);
    const { runtime, store, peers, placement } = options;
    const [queue, running] = [this.#queue, this.running];
    this.holds = new PartitionHolds(options, queue, (hold) => this.stopCopying(hold));
    const [holds, isPaused] = [this.holds, () => this.isPaused];
    this.control = new JobControl({ runtime, store, peers, placement, queue, running, holds, isPaused });
    this.#runner = new JobRunner({ ...options, queue, running, visits, comparisons: this.#comparisons });
    // Not awaited, so that a slow peer delays neither the next comparison with the others nor shutdown.
    this.#schedule = tasksOf(runtime).every('scheduled-comparison', options.intervalMs, () => {
      tasksOf(runtime).run('scheduled-comparison', () => this.compareAll(options.isVerified));
      return UNFINISHED;
    });
  }

  /** Whether a job or a session is running, and so may have read records that it has yet to send. */
  get isCopying(): boolean {
    return this.#sessions.size > 0 || this.#queue.countByStatus().RUNNING > 0;
  }

  get isPaused(): boolean {
    return this.#runner.isPaused;
  }

  /**
   * Pauses or resumes the starting of jobs. An operator's pause (repair-pause.ts) also stops transfers in flight. A
   * resume ends the pause or, if there is none, the holds of cancelled jobs.
   */
  setPaused(paused: boolean): void {
    if (!paused && !this.isPaused) this.holds.liftCancellations();
    this.#runner.setPaused(paused);
  }

  /**
   * Aborts the running jobs, purges and sessions of a partition that an operator has paused or cancelled, or of all
   * partitions if `hold` is omitted. A cancellation spares manual jobs.
   */
  stopCopying(hold?: PartitionHold): void {
    const covers = (partition: string): boolean => hold === undefined || hold.partition === partition;
    this.running.stop(
      ({ partition, reason }) => covers(partition) && (reason !== 'manual' || hold?.state !== 'cancelled'),
    );
    this.#options.purges.stop(hold?.partition);
    for (const [session, partition] of this.#sessions)
      if (covers(partition)) session.abort(stoppedByOperator());
  }

  /** Queues a job at this node, and returns the job's id. */
  queue(partition: string, reason: JobReason, options: JobOptions = {}): Promise<string> {
    if (reason === 'manual') this.holds.liftCancellations(partition);
    return this.#queue.add(partition, reason, options);
  }

  /**
   * The scheduled comparison. It compares all partitions with each live peer for which `isVerified` is false, and
   * queues a job for each that this node leads and whose roots differ. Never rejects.
   */
  async compareAll(isVerified: (nodeId: string) => boolean = () => false): Promise<void> {
    const { runtime, log, metrics, peers } = this.#options;
    // Skip the joint phase of a membership change too, in which the new replicas are copying their partitions anyway.
    if (this.isPaused || peers.view.isJoint) return;
    await Promise.all(
      peers.nodeIds.map(async (peerId) => {
        if (peerId === peers.self || !peers.isAlive(peerId)) return;
        if (isVerified(peerId)) return metrics.compared(1);
        try {
          const differing = await this.#comparisons.differingFrom(peerId);
          const due = differing.filter((partition) => !this.#queue.holds.isPaused(partition));
          // Queued concurrently, so that one flush persists many jobs.
          await Promise.all(due.map((partition) => this.#queue.add(partition, 'scheduled')));
        } catch (thrown) {
          reportUnlessCoded(runtime, 'scheduled-comparison', thrown);
          log.warn('a scheduled comparison failed', { peer: peerId, error: toMendlogError(thrown).message });
        }
      }),
    );
  }

  /** All jobs, newest first, with what each pending job is waiting for. */
  list(): ListedJob[] {
    return this.#queue.newestFirst().map((job) => ({
      job,
      waitingFor: this.#runner.waitingFor(job),
      isHeld: this.#queue.holdOn(job) !== undefined,
      pace: this.running.paceOf(job),
    }));
  }

  /** Queues jobs without waiting for them; `fields` are logged with a failure. */
  repairSoon(
    partitions: readonly string[],
    reason: JobReason,
    fields: Readonly<Record<string, unknown>> = {},
  ): void {
    for (const partition of new Set(partitions))
      this.queueAtLeader(partition, reason).catch((error: unknown) => {
        this.#options.log.warn('a partition could not be marked for repair', {
          partition,
          reason,
          ...fields,
          error,
        });
      });
  }

  /** Queues a job at the node that leads the partition, and returns the job's id. */
  async queueAtLeader(partition: string, reason: JobReason, options: JobOptions = {}): Promise<string> {
    const { peers, placement } = this.#options;
    const leader = peers.fitness.coordinatorAmong(placement.replicaSet(partition));
    if (leader === undefined || leader === peers.self) return await this.queue(partition, reason, options);
    // The leader queues it without checking leadership, so nodes that disagree cannot bounce a job.
    const { repair } = peers.connectionTo(leader).call.peer;
    return (await repair.mutate({ partition, reason, ...options })).jobId;
  }

  /** Queues a job for one partition at its leader, or for each of the listed and local partitions that this node leads. */
  async trigger(requested: string | readonly string[], { nodes, priority }: JobOptions): Promise<string[]> {
    const { peers } = this.#options;
    const unknown = nodes?.find((nodeId) => !peers.nodeIds.includes(nodeId));
    if (unknown !== undefined) throw new MendlogError('NOT_FOUND', `there is no node ${unknown}`);
    if (typeof requested === 'string') {
      const records = this.#options.store.summary(requested)?.records ?? 0;
      if (records === 0 && !(await this.#options.isKnown(requested)))
        throw new MendlogError('NOT_FOUND', `there is no partition ${requested}`);
      return [await this.queueAtLeader(requested, 'manual', { nodes, priority })];
    }
    const concerned = this.#ledAmong(requested).filter(
      (partition) =>
        nodes === undefined || this.#queue.othersOf(partition).some((nodeId) => nodes.includes(nodeId)),
    );
    // Queued concurrently, so that one flush persists many jobs.
    return await Promise.all(
      concerned.map((partition) => this.queue(partition, 'manual', { nodes, priority })),
    );
  }

  /** Queues a job for a divergence, unless the partition is paused or an open job covers all live replicas. */
  async diverged(partition: string, differing: readonly string[]): Promise<void> {
    const alive = this.#queue.othersOf(partition).filter((nodeId) => this.#options.peers.isAlive(nodeId));
    if (this.#queue.holds.isPaused(partition) || this.#queue.covers(partition, alive)) return;
    // The replicas that are known to differ are visited first.
    const nodes = [...new Set([...differing, ...this.#options.placement.replicaSet(partition)])];
    await this.queueAtLeader(partition, 'divergence', { nodes });
  }

  /**
   * Runs a session now, outside the queue, and resolves to whether this node has caught up with the peer
   * (SessionOutcome.isCaughtUp). Rejects like runSession(), with FENCED if the partition has moved, or with OVERLOADED
   * while repair is paused.
   */
  async compareNow(partition: string, peerId: string): Promise<boolean> {
    if (this.isPaused || this.#queue.holds.onPartition(partition, this.#options.runtime.now()) !== undefined)
      throw new MendlogError('OVERLOADED', 'anti-entropy is paused');
    return await this.#sessionNow(partition, peerId, {});
  }

  /** Like compareNow(), but only fetches, for a reader. It counts as a read repair, so a pause does not hold it back. */
  pullNow(partition: string, peerId: string): Promise<boolean> {
    const how = { isBrief: true, ignoresReplaced: true, onlyNeedsPull: true, onlyPulls: true };
    return this.#sessionNow(partition, peerId, how);
  }

  async #sessionNow(
    partition: string,
    peerId: string,
    how: Parameters<Comparisons['session']>[2],
  ): Promise<boolean> {
    const { peers, placement } = this.#options;
    const replicas = placement.replicaSet(partition);
    if (peers.view.epoch > 0 && !(replicas.includes(peers.self) && replicas.includes(peerId)))
      throw new MendlogError('FENCED', `${partition} has moved`);
    const stop = new AbortController();
    const counted = this.#comparisons.with(peerId, {
      signal: stop.signal,
      onProgress: (_, { recordsRepaired = 0, bytesSent = 0, bytesReceived = 0 }) =>
        this.#options.metrics.repaired(recordsRepaired, { sent: bytesSent, received: bytesReceived }),
    });
    this.#sessions.set(stop, partition);
    try {
      return (await this.#comparisons.session(partition, peerId, how, counted)).isCaughtUp;
    } finally {
      this.#sessions.delete(stop);
    }
  }

  close(): Promise<void> {
    this.#schedule.stop();
    return this.#runner.close();
  }

  /**
   * Whether this node leads the partition, and so runs its jobs. The leader is the first replica that is fit to
   * coordinate.
   */
  #leads(partition: string): boolean {
    const { peers, placement } = this.#options;
    return peers.fitness.coordinatorAmong(placement.replicaSet(partition)) === peers.self;
  }

  #ledAmong(listed: readonly string[]): string[] {
    const held = this.#options.store.summaries().map(({ partition }) => partition);
    return [...new Set([...held, ...listed])].filter((partition) => this.#leads(partition));
  }
}
