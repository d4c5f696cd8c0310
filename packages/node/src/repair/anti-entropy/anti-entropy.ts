/**
 * Queues, runs and reports the anti-entropy jobs of a node.
 *
 *   pending jobs --batch--> compared together (batch-comparison.ts) --equal now--> done
 *                                                                   \--> a session each
 *
 * A job compares one partition between this node and each live replica. Peers are revisited while a visit
 * changes anything, so that every record reaches every replica. A peer that is down does not block the
 * others: the job then waits for that peer only, or fails if it was started manually. Jobs are persisted
 * before they run and survive a restart.
 */

import { MendlogError, toMendlogError } from '@mendlog/core';
import {
  isJobDue,
  type Job,
  JobList,
  type JobProgress,
  type JobReason,
  type JobStatus,
  jobAfterRestart,
  jobCancelled,
  jobCompleted,
  jobFailed,
  jobLeft,
  jobMoved,
  jobStarted,
  newJob,
} from '@mendlog/core/repair';
import type { Runtime, Timer } from '@mendlog/transport/runtime';
import type { Peers } from '../../peers/peers.js';
import { compareBatch, VISITS_MAX } from './batch-comparison.js';
import { Comparisons, type ComparisonsOptions } from './comparisons.js';
import type { JobOptions } from './job-options.js';
import { RepairScheduler } from './repair-scheduler.js';

export interface AntiEntropyOptions extends Omit<ComparisonsOptions, 'leads'> {
  readonly peers: Peers;
  /** This node may still hold partitions that the last move took away. */
  readonly hasLeftovers: () => boolean;
  /** Jobs wait while this node is overloaded. */
  readonly isBusy: () => boolean;
  /** The interval between scheduled comparisons of all partitions; 0 disables them. */
  readonly intervalMs: number;
  /** Whether the divergence detector keeps up with a peer. Scheduled comparisons skip such peers. */
  readonly isVerified: (nodeId: string) => boolean;
  /** Whether the partition exists anywhere in the cluster. */
  readonly isKnown: (partition: string) => Promise<boolean>;
}

/** How many records of a partition each of two nodes is missing compared with the other. */
export interface MissingRecords {
  readonly partition: string;
  readonly node: string;
  readonly peer: string;
  readonly missingOnNode: number;
  readonly missingOnPeer: number;
}

const FINISHED_JOBS_KEPT_MAX = 1000;
/** Slack above the limit before old jobs are deleted, because finding the oldest scans all jobs. */
const FINISHED_JOBS_SPARE = 100;
const UNRECORDED_PAUSE_MS = 5000;
const PENDING_JOBS_MAX = 10_000;
/** Divergence sessions move little data and mostly wait for round trips, so they run concurrently. */
const DIVERGENCES_MAX = 128;
const TICK_MS = 500;

const NO_PROGRESS: JobProgress = { recordsCompared: 0, recordsRepaired: 0, bytesSent: 0, bytesReceived: 0 };

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };

type PlacementCheck = (job: Job, nodeId: string) => boolean;

export class AntiEntropy {
  readonly #runtime: Runtime;
  readonly #options: AntiEntropyOptions;
  readonly #jobs = new JobList();
  readonly #scheduler: RepairScheduler;
  readonly #comparisons: Comparisons;
  readonly #timer: Timer;
  readonly #schedule: Timer | undefined;
  #paused = false;
  #running: Promise<void> | undefined;
  readonly #divergences = new Set<Promise<void>>();
  #closed = false;

  constructor(options: AntiEntropyOptions) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#scheduler = new RepairScheduler(
      this.#jobs,
      (nodeId) => options.peers.isAlive(nodeId),
      (job) => this.#leftOf(job),
    );
    for (const job of options.store.jobs()) this.#jobs.put(jobAfterRestart(job));
    this.#comparisons = new Comparisons(
      { ...options, leads: (partition) => this.leads(partition) },
      () => this.#closed,
    );
    this.#timer = this.#runtime.setInterval(() => {
      // A job's backoff may have ended, or a node may be back.
      this.#scheduler.changed();
      this.#pump();
    }, TICK_MS);
    if (options.intervalMs > 0)
      this.#schedule = this.#runtime.setInterval(
        () => void this.compareAll(options.isVerified),
        options.intervalMs,
      );
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  setPaused(paused: boolean): void {
    this.#paused = paused;
    this.#pump();
  }

  /** Cancels a pending job. Throws NOT_FOUND or JOB_NOT_WAITING. */
  async cancel(jobId: string): Promise<void> {
    const job = this.#jobs.get(jobId);
    if (job === undefined) throw new MendlogError('NOT_FOUND', `there is no job ${jobId}`);
    if (job.status !== 'PENDING')
      throw new MendlogError(
        'JOB_NOT_WAITING',
        `job ${jobId} is ${job.status}: only a waiting job can be cancelled`,
      );
    this.#scheduler.cancelled(jobId);
    await this.#save(jobCancelled(job, this.#runtime.wallMs()));
  }

  countByStatus(): Record<JobStatus, number> {
    return { ...this.#jobs.counts };
  }

  /** The age of the oldest pending job; 0 if there is none. */
  oldestPendingMs(): number {
    const nowMs = this.#runtime.wallMs();
    let oldestAtMs = nowMs;
    for (const { status, createdAtMs } of this.#jobs.all())
      if (status === 'PENDING') oldestAtMs = Math.min(oldestAtMs, createdAtMs);
    return nowMs - oldestAtMs;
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
    const leader = peers.firstAlive(placement.replicaSet(partition));
    if (leader === undefined || leader === peers.self) return await this.queue(partition, reason, options);
    // The leader queues it without checking leadership, so nodes that disagree cannot bounce a job.
    const { repair } = peers.connectionTo(leader).call.peer;
    return (await repair.mutate({ partition, reason, ...options })).jobId;
  }

  /** Queues a job for one partition at its leader or, by default, for each partition that this node leads. */
  async trigger(requested: string | undefined, { nodes, priority }: JobOptions): Promise<string[]> {
    const { peers } = this.#options;
    const unknown = nodes?.find((nodeId) => !peers.nodeIds.includes(nodeId));
    if (unknown !== undefined) throw new MendlogError('NOT_FOUND', `there is no node ${unknown}`);
    if (requested !== undefined) {
      const records = this.#options.store.summary(requested)?.records ?? 0;
      if (records === 0 && !(await this.#options.isKnown(requested)))
        throw new MendlogError('NOT_FOUND', `there is no partition ${requested}`);
      return [await this.queueAtLeader(requested, 'manual', { nodes, priority })];
    }
    const concerned = this.#ownPartitions().filter(
      (partition) =>
        nodes === undefined || this.#othersOf(partition).some((nodeId) => nodes.includes(nodeId)),
    );
    // Queued concurrently, so that one flush persists many jobs.
    return await Promise.all(
      concerned.map((partition) => this.queue(partition, 'manual', { nodes, priority })),
    );
  }

  /** A partition that already has a pending job with the same reason is not queued twice. */
  async queue(partition: string, reason: JobReason, options: JobOptions = {}): Promise<string> {
    const self = this.#options.peers.self;
    const others = this.#othersOf(partition);
    const chosen = [...new Set(options.nodes ?? others)].filter((nodeId) => others.includes(nodeId));
    if (chosen.length === 0 && options.nodes !== undefined) {
      throw new MendlogError(
        'BAD_REQUEST',
        `${options.nodes.join(', ')}: name a replica of ${partition} other than ${self}, which runs the comparison`,
      );
    }
    const open = this.#jobs.openOf(partition).filter((job) => job.reason === reason);
    // A recovering store repeats its request until it has everything.
    const running = open.find(({ status }) => status === 'RUNNING');
    if (running !== undefined && reason === 'new-store') return running.id;
    const pending = open.filter(({ status }) => status === 'PENDING');
    // Reuse a pending job, unless it covers fewer nodes or has a lower priority.
    const same = pending.find(
      ({ left, priority }) =>
        priority >= (options.priority ?? 0) && chosen.every((nodeId) => left.includes(nodeId)),
    );
    if (same !== undefined) return same.id;
    // Automatic jobs are merged, one per partition and reason: such a job may wait days for a dead node, and
    // must compare with the other nodes again in the meantime.
    const [narrower] = pending;
    if (narrower !== undefined && reason !== 'manual') {
      const left = [...new Set([...narrower.left, ...chosen])];
      this.#scheduler.changed();
      await this.#save({ ...narrower, left, priority: Math.max(narrower.priority, options.priority ?? 0) });
      this.#pump();
      return narrower.id;
    }
    if (this.#jobs.counts.PENDING >= PENDING_JOBS_MAX)
      throw new MendlogError('OVERLOADED', 'too many anti-entropy jobs are waiting');
    const nodes = [self, ...chosen];
    const job = newJob(
      { id: this.#runtime.randomUUID(), partition, nodes, reason, priority: options.priority },
      this.#runtime.wallMs(),
    );
    this.#scheduler.changed();
    await this.#save(job);
    this.#pump();
    return job.id;
  }

  /** Queues a job for a divergence, unless an open job already covers all live replicas. */
  async diverged(partition: string, differing: readonly string[]): Promise<void> {
    const alive = this.#othersOf(partition).filter((nodeId) => this.#options.peers.isAlive(nodeId));
    const isCovered = this.#jobs
      .openOf(partition)
      .some(({ left }) => alive.every((nodeId) => left.includes(nodeId)));
    // The replicas that are known to differ are visited first.
    const nodes = [...new Set([...differing, ...this.#options.placement.replicaSet(partition)])];
    if (!isCovered) await this.queueAtLeader(partition, 'divergence', { nodes });
  }

  /** All jobs, newest first, with what each pending job is waiting for. */
  list(): { readonly job: Job; readonly waitingFor: string | null }[] {
    return this.#newestFirst().map((job) => ({ job, waitingFor: this.#waitingFor(job) }));
  }

  /** Dry run: reports what sessions between this node and each live peer would transfer. */
  async preview(partition: string | undefined): Promise<MissingRecords[]> {
    const { peers, placement, store } = this.#options;
    const partitions =
      partition === undefined ? store.partitions().map((summary) => summary.partition) : [partition];
    const pairs: MissingRecords[] = [];
    for (const name of partitions) {
      // The store also keeps watermarks of partitions that are not placed here.
      if (!placement.replicaSet(name).includes(peers.self)) continue;
      for (const peerId of this.#othersOf(name)) {
        if (!peers.isAlive(peerId)) continue;
        const report = await this.#comparisons.session(name, peerId, { preview: true });
        pairs.push({
          partition: name,
          node: peers.self,
          peer: peerId,
          missingOnNode: report.missingHere,
          missingOnPeer: report.missingThere,
        });
      }
    }
    return pairs;
  }

  /** Runs a session now, outside the queue. Rejects like runSession(), with FENCED, or with OVERLOADED while paused. */
  async compareNow(partition: string, peerId: string): Promise<boolean> {
    if (this.#paused) throw new MendlogError('OVERLOADED', 'anti-entropy is paused');
    const { peers, placement } = this.#options;
    const replicas = placement.replicaSet(partition);
    if (peers.view.epoch > 0 && !(replicas.includes(peers.self) && replicas.includes(peerId)))
      throw new MendlogError('FENCED', `${partition} has moved`);
    const { recordsCompared: _, ...report } = await this.#comparisons.session(partition, peerId);
    this.#options.metrics.repaired(report.missingHere + report.missingThere, {
      sent: report.bytesSent,
      received: report.bytesReceived,
    });
    return report.isWhole;
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#runtime.clearInterval(this.#timer);
    this.#runtime.clearInterval(this.#schedule);
    await Promise.all([this.#running, ...this.#divergences]);
  }

  /** The first live replica runs a partition's jobs. */
  leads(partition: string): boolean {
    const { peers, placement } = this.#options;
    return peers.firstAlive(placement.replicaSet(partition)) === peers.self;
  }

  /** The partitions of the jobs that still have nodes to visit. */
  openPartitions(): string[] {
    return [...this.#jobs.all()]
      .filter((job) => job.status === 'RUNNING' || (job.status === 'PENDING' && this.#leftOf(job).length > 0))
      .map(({ partition }) => partition);
  }

  /** After a move, a job skips former replicas. Their fences would vouch for purges that they have missed. */
  #leftOf({ partition, left }: Job): readonly string[] {
    const { store, peers, placement, hasLeftovers } = this.#options;
    if (peers.view.epoch === 0) return left;
    const replicas = placement.replicaSet(partition);
    // Records that were written here before the partition was created must still reach its replicas.
    const { records = 0, fencedTo = 0 } = replicas.includes(peers.self)
      ? {}
      : (store.summary(partition) ?? {});
    const isStray =
      records > 0 &&
      fencedTo === 0 &&
      !hasLeftovers() &&
      !placement.newReplicas(partition).includes(peers.self);
    if (!replicas.includes(peers.self) && !isStray) return [];
    const { gone = [] } = peers.view.current.move ?? {};
    return left.filter(
      (nodeId) => replicas.includes(nodeId) && (!gone.includes(nodeId) || peers.isAlive(nodeId)),
    );
  }

  /** Returns a check for a job that starts now. A move may end while it runs, and leave a node without the partition. */
  #placementCheck(): PlacementCheck {
    const { view } = this.#options.peers;
    const { epoch } = view;
    // @mutation job-outlasts-move
    return (job, nodeId) =>
      view.epoch === epoch || !job.left.includes(nodeId) || this.#leftOf(job).includes(nodeId);
  }

  /** The replicas that this node compares a partition with. */
  #othersOf(partition: string): string[] {
    const { peers, placement } = this.#options;
    return placement.replicaSet(partition).filter((nodeId) => nodeId !== peers.self);
  }

  #ownPartitions(): string[] {
    return this.#options.store
      .partitions()
      .map((summary) => summary.partition)
      .filter((partition) => this.leads(partition));
  }

  #pump(): void {
    if (this.#closed || this.#paused || this.#running !== undefined || this.#options.isBusy()) return;
    const { jobs, isAlone } = this.#scheduler.take(this.#runtime.wallMs());
    const [first] = jobs;
    if (first === undefined) return;
    const running: Promise<void> = (isAlone ? this.#run(first) : this.#runTogether(jobs))
      .catch((error: unknown) => {
        this.#options.log.warn('anti-entropy jobs could not be recorded', { jobs: jobs.length, error });
        // Most likely the disk is full: retry after a pause.
        const notBeforeMs = this.#runtime.wallMs() + UNRECORDED_PAUSE_MS;
        for (const { id } of jobs) {
          const job = this.#jobs.get(id);
          if (job?.status === 'PENDING' || job?.status === 'RUNNING')
            this.#jobs.put({ ...job, status: 'PENDING', notBeforeMs });
        }
      })
      .finally(() => {
        if (!this.#divergences.delete(running)) this.#running = undefined;
        this.#pump();
      });
    if (isAlone && first.reason === 'divergence' && this.#divergences.size < DIVERGENCES_MAX) {
      this.#divergences.add(running);
      this.#pump();
    } else this.#running = running;
  }

  /** The RUNNING state is not persisted: if the node stops, the jobs safely start over. */
  async #runTogether(waiting: readonly Job[]): Promise<void> {
    const { metrics, peers } = this.#options;
    const startedMs = this.#runtime.now();
    const jobs = waiting.map((job) => jobStarted(job, this.#runtime.wallMs()));
    for (const job of jobs) this.#jobs.put(job);
    const nodes = new Set(jobs.flatMap(({ left }) => left).filter((nodeId) => peers.isAlive(nodeId)));
    const isStillPlaced = this.#placementCheck();
    const compared = await compareBatch(jobs, {
      nodes,
      exchange: (nodeId, partitions) =>
        jobs.every((job) => isStillPlaced(job, nodeId))
          ? this.#comparisons.exchange(nodeId, partitions)
          : Promise.resolve(undefined),
    });
    const ended: Job[] = [];
    const sum = { recordsRepaired: 0, sent: 0, received: 0 };
    for (const job of jobs) {
      const { progress, isLeft = true } = compared.get(job.partition) ?? { progress: NO_PROGRESS };
      sum.recordsRepaired += progress.recordsRepaired;
      sum.sent += progress.bytesSent;
      sum.received += progress.bytesReceived;
      const dead = job.left.filter((nodeId) => !nodes.has(nodeId));
      if (isLeft || (dead.length > 0 && job.reason === 'manual')) {
        this.#scheduler.leaveAlone(job.id);
        this.#jobs.put(jobLeft(job, progress, job.left));
      } else if (dead.length > 0) ended.push(jobLeft(job, progress, dead));
      else {
        ended.push(jobCompleted(job, progress, this.#runtime.wallMs()));
        metrics.jobEnded('completed', (this.#runtime.now() - startedMs) / 1000);
      }
    }
    metrics.repaired(sum.recordsRepaired, sum);
    await Promise.all(ended.map((job) => this.#save(job)));
    await this.#pruneFinished();
  }

  async #run(waiting: Job): Promise<void> {
    const job = jobStarted(waiting, this.#runtime.wallMs());
    const startedMs = this.#runtime.now();
    const progress = { recordsCompared: 0, recordsRepaired: 0, bytesSent: 0, bytesReceived: 0 };
    const { log, metrics } = this.#options;
    const isStillPlaced = this.#placementCheck();
    await this.#save(job);
    try {
      const dead = await this.#reconcile(job, progress, isStillPlaced);
      if (dead.length > 0 && job.reason === 'manual')
        throw new MendlogError('UNREACHABLE', `${dead.join(', ')} cannot be reached`);
      const ended =
        dead.length > 0 ? jobLeft(job, progress, dead) : jobCompleted(job, progress, this.#runtime.wallMs());
      await this.#save(ended);
      if (dead.length === 0) metrics.jobEnded('completed', (this.#runtime.now() - startedMs) / 1000);
    } catch (thrown) {
      // The job is stored as RUNNING, and starts over after a restart.
      if (this.#closed) return;
      const { message } = toMendlogError(thrown);
      log.warn('an anti-entropy job failed', { job: job.id, partition: job.partition, error: message });
      metrics.jobEnded('failed', (this.#runtime.now() - startedMs) / 1000);
      const failure = { error: message, jitter: this.#runtime.random(), progress };
      await this.#save(jobFailed(job, failure, this.#runtime.wallMs()));
    }
    await this.#pruneFinished();
  }

  /** Updates the job's progress immediately, so that it is visible while the job runs. */
  #moved(job: Job, progress: Writable<JobProgress>, more: Partial<JobProgress>): void {
    const { recordsCompared = 0, recordsRepaired = 0, bytesSent = 0, bytesReceived = 0 } = more;
    progress.recordsCompared += recordsCompared;
    progress.recordsRepaired += recordsRepaired;
    progress.bytesSent += bytesSent;
    progress.bytesReceived += bytesReceived;
    this.#options.metrics.repaired(recordsRepaired, { sent: bytesSent, received: bytesReceived });
    this.#jobs.put(jobMoved(job, progress));
  }

  /** Compares with the live nodes and returns the dead ones. Updates `progress` even if it fails. */
  async #reconcile(
    job: Job,
    progress: Writable<JobProgress>,
    isStillPlaced: PlacementCheck,
  ): Promise<string[]> {
    const { peers } = this.#options;
    const dead = job.left.filter((nodeId) => !peers.isAlive(nodeId));
    const alive = job.left.filter((nodeId) => !dead.includes(nodeId));
    const failures = new Map<string, MendlogError>();
    for (let visit = 0; visit < VISITS_MAX; visit++) {
      let needsVisit = false;
      for (const peerId of alive) {
        if (failures.has(peerId) || !isStillPlaced(job, peerId)) continue;
        try {
          if (await this.#comparisons.reconcile(job, peerId, (more) => this.#moved(job, progress, more)))
            needsVisit = true;
        } catch (thrown) {
          failures.set(peerId, toMendlogError(thrown));
        }
      }
      if (!needsVisit) break;
    }
    // Thrown last, so that one failing peer does not block the others.
    for (const failure of failures.values()) throw failure;
    return dead;
  }

  /** Updates memory first, so that concurrent callers see the job. Rolls back if the flush fails. */
  async #save(job: Job): Promise<void> {
    const before = this.#jobs.get(job.id);
    this.#jobs.put(job);
    try {
      await this.#options.store.putJob(job);
    } catch (error) {
      if (before === undefined) this.#jobs.delete(job.id);
      else this.#jobs.put(before);
      throw error;
    }
  }

  async #pruneFinished(): Promise<void> {
    const { COMPLETED, FAILED, CANCELLED } = this.#jobs.counts;
    if (COMPLETED + FAILED + CANCELLED < FINISHED_JOBS_KEPT_MAX + FINISHED_JOBS_SPARE) return;
    const finished = this.#newestFirst().filter(({ finishedAtMs }) => finishedAtMs !== undefined);
    const ids = finished.slice(FINISHED_JOBS_KEPT_MAX).map(({ id }) => id);
    if (ids.length === 0) return;
    await this.#options.store.deleteJobs(ids);
    for (const id of ids) this.#jobs.delete(id);
  }

  /**
   * The scheduled comparison: fetches all roots of each live peer in a few messages, and queues a job for
   * each partition that this node leads and whose roots differ. Equal partitions cost nothing more. Never
   * rejects.
   */
  async compareAll(isVerified: (nodeId: string) => boolean = () => false): Promise<void> {
    const { log, peers } = this.#options;
    // The new replicas are copying by themselves.
    if (this.#paused || peers.view.isJoint) return;
    for (const peerId of peers.nodeIds) {
      if (peerId === peers.self || !peers.isAlive(peerId)) continue;
      if (isVerified(peerId)) {
        this.#options.metrics.compared(1);
        continue;
      }
      try {
        const differing = await this.#comparisons.differingFrom(peerId);
        // Queued concurrently, so that one flush persists many jobs.
        await Promise.all(differing.map((partition) => this.queue(partition, 'scheduled')));
      } catch (thrown) {
        log.warn('a scheduled comparison failed', { peer: peerId, error: toMendlogError(thrown).message });
      }
    }
  }

  #newestFirst(): Job[] {
    return [...this.#jobs.all()].sort((a, b) => b.createdAtMs - a.createdAtMs || (a.id < b.id ? 1 : -1));
  }

  #waitingFor(job: Job): string | null {
    if (job.status !== 'PENDING') return null;
    if (this.#paused) return 'resume: anti-entropy is paused';
    const isAnyAlive = job.left.some((nodeId) => this.#options.peers.isAlive(nodeId));
    if (!isAnyAlive && job.reason !== 'manual' && job.left.length > 0)
      return `${job.left.join(', ')} to be alive`;
    if (!isJobDue(job, this.#runtime.wallMs()))
      return `the next attempt at ${new Date(job.notBeforeMs).toISOString()}`;
    return this.#running === undefined ? 'its turn' : 'the job that is running';
  }
}
