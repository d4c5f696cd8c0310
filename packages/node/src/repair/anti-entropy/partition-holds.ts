/**
 * Applies holds to this node's repair jobs. A hold stops the repair of a partition after an operator has paused or
 * cancelled one of its jobs, on any node (core's paused-job-holds.ts). This file saves holds, ends them when their partition
 * is dropped, and notifies the live peers of a change. Heartbeats reach the other peers (repair-pause.ts).
 */
import type { CatalogEntry } from '@mendlog/core/cluster';
import {
  CANCEL_HOLD_MS,
  holdEnded,
  isHolding,
  type Job,
  jobResumed,
  type PartitionHold,
  type PartitionLife,
  wasDropped,
} from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { JobQueue } from './job-queue.ts';

/** Keeps holds across a restart. It reports its own failures. */
export interface HoldsFile {
  load(): readonly PartitionHold[];
  save(holds: readonly PartitionHold[]): void;
  close(): Promise<void>;
}

export interface PartitionHoldsOptions extends CommonParts<'runtime' | 'log' | 'peers' | 'clocks'> {
  readonly holdsFile?: HoldsFile | undefined;
  readonly catalog: {
    readonly forgottenTo: number;
    entry(partition: string): CatalogEntry | undefined;
    onCommitted(listener: (partition: string) => void): void;
  };
}

/** The timeout for notifying a peer of a hold. It is less than an operator's command waits for the disk. */
const SPREAD = { timeoutMs: 1000 };

export class PartitionHolds {
  readonly #options: PartitionHoldsOptions;
  readonly #queue: JobQueue;
  readonly #stopCopying: (hold: PartitionHold) => void;

  constructor(options: PartitionHoldsOptions, queue: JobQueue, stopCopying: (hold: PartitionHold) => void) {
    this.#options = options;
    this.#queue = queue;
    this.#stopCopying = stopCopying;
    this.#restore();
    options.catalog.onCommitted((partition) => this.#endIfDropped(partition));
  }

  of(partition: string): PartitionHold | undefined {
    return this.#queue.holds.of(partition, this.#options.runtime.now());
  }

  get active(): PartitionHold[] {
    return this.#all().filter(isHolding);
  }

  get paused(): PartitionHold[] {
    return this.#all().filter(({ state }) => state === 'paused');
  }

  announced(ofPeers: readonly PartitionHold[]): PartitionHold[] {
    return this.#queue.holds.announced(ofPeers, this.#options.runtime.now());
  }

  /** Creates a hold for a job of this node, with a revision above that of the partition's known hold. */
  next({ id, partition }: Job, state: PartitionHold['state']): PartitionHold {
    const { peers, clocks } = this.#options;
    return {
      partition,
      state,
      revision: Math.max(Math.floor(clocks.commonMs()), (this.of(partition)?.revision ?? 0) + 1),
      jobId: id,
      node: peers.self,
      leftMs: state === 'cancelled' ? CANCEL_HOLD_MS : 0,
      life: this.#lifeOf(partition),
    };
  }

  /**
   * Applies a hold here at once and sends it to the peers. Resolves when the live peers have responded or timed out.
   */
  async spread(hold: PartitionHold): Promise<void> {
    const { peers } = this.#options;
    this.adopt(hold);
    const tell = async (peer: string): Promise<void> =>
      await peers.connectionTo(peer).call.peer.holdPartition.mutate(hold, SPREAD);
    await Promise.allSettled(peers.nodeIds.filter((peer) => peer !== peers.self).map(tell));
  }

  adopt(hold: PartitionHold): void {
    const { runtime, holdsFile } = this.#options;
    if (!this.#queue.holds.adopt(hold, runtime.now())) return;
    this.#obey(hold);
    holdsFile?.save(this.#all());
  }

  /** Ends the wait after a cancellation, by default for all partitions. */
  liftCancellations(partition?: string): void {
    for (const hold of partition === undefined ? this.#all() : [this.of(partition)])
      if (hold?.state === 'cancelled' && isHolding(hold)) this.adopt(holdEnded(hold));
  }

  #obey(hold: PartitionHold): void {
    const { partition, state } = hold;
    if (isHolding(hold)) this.#stopCopying(hold);
    if (state !== 'paused')
      for (const job of this.#queue.jobs.openOf(partition).filter(({ isPaused }) => isPaused))
        this.#queue.updateAndStore(jobResumed(job));
    this.#queue.reconsider();
    this.#endIfDropped(partition);
  }

  #endIfDropped(partition: string): void {
    const hold = this.of(partition);
    if (hold && isHolding(hold) && wasDropped(hold.life, this.#lifeOf(partition)))
      this.adopt(holdEnded(hold));
  }

  #restore(): void {
    const { runtime, holdsFile } = this.#options;
    const { holds, jobs } = this.#queue;
    for (const hold of holdsFile?.load() ?? []) {
      // The time left of a cancellation is unknown after a restart, so treat it as ended unless a peer announces it.
      if (hold.state !== 'paused') holds.adopt({ ...hold, state: 'ended', leftMs: 0 }, runtime.now());
      // End the pause if its job has finished: an earlier release, which ignores pauses, may have run it since.
      else
        holds.adopt(jobs.get(hold.jobId)?.finishedAtMs === undefined ? hold : holdEnded(hold), runtime.now());
    }
    for (const job of jobs.all())
      if (job.isPaused && job.status === 'PENDING')
        // A job that an earlier release paused has no `hold`, so its creation time serves as the revision.
        holds.adopt(
          { ...this.next(job, 'paused'), revision: Math.floor(job.createdAtMs), ...job.hold },
          runtime.now(),
        );
    for (const hold of this.#all()) this.#obey(hold);
  }

  #all(): PartitionHold[] {
    return this.#queue.holds.all(this.#options.runtime.now());
  }

  #lifeOf(partition: string): PartitionLife {
    const { catalog } = this.#options;
    const { version, floor = 0, exists = false } = catalog.entry(partition) ?? {};
    return { counter: version?.counter ?? catalog.forgottenTo, floor, exists };
  }
}
