/** Raises the trim, fence and purge watermarks of partitions. */
import { checkCounterJump, type DiscardRecords } from '@mendlog/core';
import type { IndexFollower } from '../index/index-follower.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { PartitionState } from '../partition-state.js';
import type { Partitions } from '../partitions.js';
import type { LogCommits } from '../writes/log-commits.js';
import type { Purges } from './purges.js';
import type { RetriedAppends } from './trimmed-retries.js';
import type { Watermark } from './watermark.js';

interface WatermarksOptions {
  readonly log: ArrivalLog;
  readonly partitions: Partitions;
  readonly commits: LogCommits;
  readonly follower: IndexFollower;
  readonly retried: RetriedAppends;
  readonly purges: Purges;
  /** Throws CLOSED. */
  readonly checkOpen: () => void;
}

export class Watermarks {
  readonly #log: ArrivalLog;
  readonly #partitions: Partitions;
  readonly #commits: LogCommits;
  readonly #follower: IndexFollower;
  readonly #retried: RetriedAppends;
  readonly #purges: Purges;
  readonly #checkOpen: () => void;

  constructor({ log, partitions, commits, follower, retried, purges, checkOpen }: WatermarksOptions) {
    this.#log = log;
    this.#partitions = partitions;
    this.#commits = commits;
    this.#follower = follower;
    this.#retried = retried;
    this.#purges = purges;
    this.#checkOpen = checkOpen;
  }

  /** See Store.trim(). */
  async trim(partition: string, counter: number, retried?: Uint8Array): Promise<void> {
    const state = this.#raisable(partition, counter);
    const { trim } = state;
    await trim.change([trim], async () => {
      if (counter <= trim.to) return;
      await trim.raise(counter, { write: () => this.#write(state, trim) });
      state.raised(trim.to);
      state.cleanAfter = this.#commits.arrival;
    });
    if (retried !== undefined && retried.length > 0) await this.#retried.takeOver(state, retried);
    // Even if the watermark did not rise: an earlier removal may have hit a full disk. A short removal is
    // complete on return.
    await this.#follower.clean(state);
  }

  /** See Store.fence(). */
  async fence(partition: string, counter: number, purgedTo: number): Promise<boolean> {
    const state = this.#raisable(partition, counter);
    const { fence, purge } = state;
    let isRaised = false;
    // Wait for any purge in progress, so that the result still holds when the next one begins.
    await fence.change([fence, purge], async () => {
      // An earlier removal may have hit a full disk.
      await this.#purges.remove(state);
      isRaised = purge.to === purgedTo;
      if (!isRaised || counter <= fence.to) return;
      await fence.raise(counter, { write: () => this.#write(state, fence) });
      state.raised(fence.to);
    });
    return isRaised;
  }

  /** See Store.purge(). */
  async purge(partition: string, counter: number): Promise<void> {
    const state = this.#raisable(partition, counter);
    const { fence, purge } = state;
    await purge.change([fence, purge], () => this.#purges.purge(state, counter));
  }

  /** See Store.adoptPurge(). */
  async adoptPurge(
    partition: string,
    counter: number,
    reconcile: (discard: DiscardRecords) => Promise<void>,
  ): Promise<void> {
    this.#checkOpen();
    const state = this.#partitions.getOrAdd(partition);
    await state.purge.change([state.fence, state.purge], () => this.#purges.adopt(state, counter, reconcile));
  }

  /** Also waits for earlier commits, so that readers see every record ever accepted below the watermark. */
  async #write(state: PartitionState, raising: Watermark): Promise<void> {
    await this.#log.commit(() => this.#log.putPartition(state.name, state.toLog([raising])));
    await this.#commits.lastCommit;
  }

  #raisable(partition: string, counter: number): PartitionState {
    this.#checkOpen();
    checkCounterJump(this.#partitions.get(partition)?.head ?? 0, counter);
    return this.#partitions.getOrAdd(partition);
  }
}
