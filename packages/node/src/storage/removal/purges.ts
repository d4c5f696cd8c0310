/**
 * Purges tombstones from a store. This order keeps deleted records from returning, whatever a crash undoes:
 *
 *   reject new records --> index everything --> rewrite entries without the records that only the
 *   tombstones shadow --flush--> log the watermark --flush--> unindex the tombstones, compact them later
 *
 * A rebuilt index omits purged records; by then the log holds nothing that they were shadowing. Readers and
 * peers see the watermark rise gradually, as the tombstones leave the index.
 *
 * A replica that took no part in the proof adopts the watermark: it first fetches and discards records on a
 * peer's evidence. A plain purge above the fence drops everything it holds there, and the log records the
 * last arrival number that this applies to.
 */
import {
  type DiscardRecords,
  LIMITS,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  type Version,
  versionAfter,
} from '@mendlog/core';
import type { IndexFollower } from '../index/index-follower.js';
import type { VersionIndex } from '../index/version-index.js';
import type { ArrivalLog } from '../log/arrival-log.js';
import type { PartitionState } from '../partition-state.js';
import { CoveredRecords, type CoveredRecordsOptions } from './covered-records.js';

interface PurgesOptions extends CoveredRecordsOptions {
  readonly log: ArrivalLog;
  readonly index: VersionIndex;
  readonly follower: IndexFollower;
  /** Resolves to the last arrival number, once everything submitted to the log is flushed. */
  readonly settled: () => Promise<number>;
}

export class Purges {
  readonly #options: PurgesOptions;
  readonly #covered: CoveredRecords;

  constructor(options: PurgesOptions) {
    this.#options = options;
    this.#covered = new CoveredRecords(options);
  }

  async purge(state: PartitionState, counter: number): Promise<void> {
    // A failed purge may have logged a watermark that takes effect at the next start, so finish it too.
    if (counter > state.purgedTo) await this.#raise(state, Math.max(counter, state.purge.loggedTo));
    // Even if the watermark did not rise: an earlier removal may have hit a full disk.
    await this.remove(state);
  }

  /** See Store.adoptPurge(). */
  async adopt(
    state: PartitionState,
    counter: number,
    reconcile: (discard: DiscardRecords) => Promise<void>,
  ): Promise<void> {
    const { settled } = this.#options;
    const prepare = async () => {
      await settled();
      await reconcile((versions) => this.#discard(state, versions));
      await this.#uncover(state, { counter, arrival: await settled() });
    };
    if (counter > state.purgedTo) {
      const write = () => state.fence.raise(counter, { write: () => this.#commit(state) });
      await state.purge.raise(counter, { prepare, write });
      state.raised(state.purgedTo);
    }
    await this.remove(state);
  }

  async #discard(state: PartitionState, versions: readonly Version[]): Promise<void> {
    const { index, follower, settled } = this.#options;
    state.hasDiscarded = true;
    await this.#commit(state);
    await follower.alone(await settled(), async () => {
      const records = versions.flatMap((version) => index.find(state.id, version) ?? []);
      state.removed(records, await index.drop(state.id, records));
      return false;
    });
  }

  #commit(state: PartitionState): Promise<void> {
    const { log } = this.#options;
    return log.commit(() => log.putPartition(state.name, state.toLog([state.fence, state.purge])));
  }

  /** Removes purged records from the index, in steps. */
  async remove(state: PartitionState): Promise<void> {
    const { index, follower } = this.#options;
    const { purgedTo: to, dropped } = state;
    const done = index.partition(state.id).purgedTo;
    if (done >= to) return;
    let from: Version | undefined = versionFrom(dropped.counter > done ? 0 : done + 1);
    await follower.alone(0, async () => {
      if (from === undefined) return false;
      const range = { from, to, limit: LIMITS.trimStepRecords };
      const { removed, after, next } = await index.purge(state.id, (record) => state.isPurged(record), range);
      state.removed(removed, after);
      from = next;
      return next !== undefined;
    });
  }

  async #raise(state: PartitionState, counter: number): Promise<void> {
    const { follower, settled } = this.#options;
    const { fence, purge, dropped } = state;
    const hadPart = fence.to >= counter;
    let arrival = 0;
    const prepare = async () => {
      arrival = await settled();
      if (hadPart) await this.#uncover(state, { counter, arrival });
      // A retry below the watermark may have superseded an append above it. Compact that append out of the
      // log first, or dropping the retry would resurrect it.
      else await follower.alone(arrival, () => follower.compact(arrival));
    };
    const commit = () => this.#commit(state);
    // Use one commit: the fence alone would claim that this replica took part in the proof.
    const drop = async () => {
      state.dropped = { counter, arrival };
      await fence.raise(counter, { write: commit });
    };
    try {
      await purge.raise(counter, { prepare, write: hadPart ? commit : drop, isDecided: true });
    } catch (cause) {
      if (purge.loggedTo < counter) state.dropped = dropped;
      throw cause;
    }
    state.raised(purge.to);
  }

  /** Rewrites the entries that contain records shadowed only by the tombstones being purged. */
  async #uncover(
    state: PartitionState,
    { counter, arrival }: { counter: number; arrival: number },
  ): Promise<void> {
    const { index, follower } = this.#options;
    let from: Version | undefined = versionFrom(state.purgedTo + 1);
    let hasTombstone = false;
    await follower.alone(arrival, async () => {
      if (from === undefined) return false;
      const range = { from, to: { counter, origin: ORIGIN_HIGHEST }, limit: LIMITS.trimStepRecords };
      const scanned = index.range(state.id, range);
      hasTombstone = scanned.some(({ isTombstone }) => isTombstone);
      const last = scanned.length < range.limit ? undefined : scanned.at(-1)?.version;
      from = hasTombstone ? undefined : last && versionAfter(last);
      return from !== undefined;
    });
    if (!hasTombstone && !state.hasDiscarded) return;
    let after: number | undefined = 0;
    await follower.alone(arrival, async () => {
      if (after === undefined) return false;
      const { entries, next } = this.#covered.step(after, { partitionId: state.id, counter, arrival });
      await follower.rewrite(entries);
      after = next;
      return next !== undefined;
    });
    state.hasDiscarded = false;
  }
}

function versionFrom(counter: number): Version {
  return { counter, origin: ORIGIN_LOWEST };
}
