/** Applies batches of records and hints: skips duplicates, and writes the rest in one commit. */

import type { Placeholder } from '@mendlog/core';
import {
  type ApplyResult,
  checkCounterJump,
  type DigestKernel,
  frameVersion,
  type HintBatch,
  MendlogError,
  type PackedGroup,
  packItems,
  type RecordSource,
} from '@mendlog/core';
import type { IndexFollower } from '../index/index-follower.js';
import type { VersionIndex } from '../index/version-index.js';
import type { Packer } from '../packs/packer.js';
import type { Partitions } from '../partitions.js';
import type { RecordReader } from '../reads/record-reader.js';
import type { LogCommits } from './log-commits.js';
import { applyResult, type CheckedGroup, checkGroups, type Known, sortArrivals } from './prepare-batch.js';

interface RecordWritesOptions {
  readonly partitions: Partitions;
  readonly commits: LogCommits;
  readonly follower: IndexFollower;
  readonly packer: Packer;
  readonly index: VersionIndex;
  readonly reader: RecordReader;
  readonly kernel: DigestKernel;
  /** Throws CLOSED. */
  readonly checkOpen: () => void;
}

export class RecordWrites {
  readonly #options: RecordWritesOptions;
  /** Looks up existing records, flushed or not. */
  readonly #known: Known;

  constructor(options: RecordWritesOptions) {
    this.#options = options;
    const { reader } = options;
    this.#known = {
      find: (state, version) => reader.find(state, version, Number.POSITIVE_INFINITY),
      holder: (state, key) => reader.holder(state, key, Number.POSITIVE_INFINITY),
    };
  }

  /** See Store.apply(). */
  async apply(
    groups: readonly PackedGroup[],
    hints: readonly HintBatch[],
    source: RecordSource,
  ): Promise<ApplyResult> {
    const checked = this.#check(groups);
    // Records from another replica were checked when first written, however far behind this one is.
    if (source === 'write') for (const { state, highest } of checked) checkCounterJump(state.head, highest);
    return await this.#store(checked, hints, source);
  }

  /** Resolves when their keys are in the index: a replay of the log would not trust their frames. */
  async applyPlaceholders(
    partition: string,
    placeholders: readonly Placeholder[],
    source: RecordSource,
  ): Promise<void> {
    const { partitions, reader } = this.#options;
    const checked = placeholders.flatMap(({ frame, tag }) =>
      this.#check([packItems(partition, [frame])]).map((group) => ({ ...group, placeholderTag: tag })),
    );
    await this.#store(checked, [], source);
    await this.indexed();
    // Reading them marks them as corrupt.
    reader.points.versions(
      partitions.getOrAdd(partition),
      placeholders.map(({ frame }) => frameVersion(frame)),
      Number.POSITIVE_INFINITY,
    );
  }

  async indexed(): Promise<void> {
    const { commits, follower } = this.#options;
    await follower.alone(await commits.settled(), async () => false);
  }

  #check(groups: readonly PackedGroup[]): CheckedGroup[] {
    return checkGroups(groups, (partition) => this.#options.partitions.getOrAdd(partition));
  }

  async #store(
    checked: readonly CheckedGroup[],
    hints: readonly HintBatch[],
    source: RecordSource,
  ): Promise<ApplyResult> {
    const { commits, follower, packer, index, kernel, checkOpen } = this.#options;
    await (packer.room()?.then(() => follower.room()) ?? follower.room());
    checkOpen();
    const sorted = sortArrivals(checked, { known: this.#known, kernel, source });
    // The duplicates' originals may still be in flight, in any of these commits.
    const earlier = sorted.repeats ? commits.inFlight : [];
    const trims = [...sorted.trimmed.keys()].map(({ trim }) => trim.settled);
    const fences = [...sorted.fenced.keys()].map(({ fence }) => fence.settled);
    let own: Promise<void> | undefined;
    if (sorted.groups.length > 0 || hints.length > 0) {
      // The index needs disk space for everything that the log accepts.
      index.checkCapacity(follower.lagBytes);
      own = commits.commit(sorted, hints);
    }
    await own;
    try {
      await Promise.all([...earlier, ...trims, ...fences]);
    } catch (cause) {
      // The cause's code may mean that nothing was stored, but this batch's own records were.
      if (own === undefined) throw cause;
      throw new MendlogError('INTERNAL', 'an earlier in-flight write of some of these records failed', {
        cause,
      });
    }
    return applyResult(sorted);
  }
}
