/**
 * Finds the records of a corrupt pack. A tail reads only the log, so it cannot tell which records it has missed.
 * Reading them through the index marks them for repair, after which they arrive again.
 */
import {
  frameVersion,
  LruCache,
  rangeOfCounters,
  rowIndexOf,
  segmentCounters,
  type VersionRange,
  versionAfter,
} from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { runCooperatively } from '../../common/run-cooperatively.js';
import { RANGE_COUNTERS, rangeOf } from '../index/packed-range.js';
import type { VersionIndex } from '../index/version-index.js';
import type { Cooperative } from '../index/work-slices.js';
import { packOf } from '../packs/addresses.js';
import type { PartitionState } from '../partition-state.js';
import type { RecordReader } from '../reads/record-reader.js';

/** A pack stays corrupt until it is rewritten, so each is checked only once for a partition. */
const CHECKED_MAX = 16_384;
const PAGE_BYTES = 256 * 1024;

interface CorruptPacksOptions {
  readonly index: VersionIndex;
  readonly reader: Pick<RecordReader, 'arrivals' | 'page'>;
  readonly checkOpen: () => void;
}

export class CorruptPacks {
  readonly #options: CorruptPacksOptions;
  readonly #checked = new LruCache<string, true>(CHECKED_MAX);
  #waiting = 0;
  #last = Promise.resolve();

  constructor(options: CorruptPacksOptions) {
    this.#options = options;
  }

  /** Works in the background, one partition at a time. What it does not get to is left to the scrub. */
  check(pack: number, states: readonly PartitionState[]): void {
    for (const state of states) {
      const name = `${pack} ${state.id}`;
      if (this.#checked.get(name) || this.#waiting >= CHECKED_MAX) continue;
      this.#checked.set(name, true, 1);
      this.#waiting++;
      const done = () => void this.#waiting--;
      const run = () => runCooperatively(systemRuntime, this.#readPack(pack, state));
      this.#last = this.#last.then(run).then(done, done);
    }
  }

  *#readPack(pack: number, state: PartitionState): Cooperative<void> {
    const { index, reader, checkOpen } = this.#options;
    for (let from = state.trimmedTo; ; ) {
      yield;
      checkOpen();
      const [next] = index.segmentTimes(state.id, rowIndexOf(from, 0));
      if (next === undefined) return;
      const number = rangeOf(segmentCounters(next.segment).from);
      from = (number + 1) * RANGE_COUNTERS;
      const range = rangeOfCounters({ from: from - RANGE_COUNTERS, to: from - 1 });
      const shares = index.packed.get(state.id, number)?.shares();
      const packs = shares?.map((share) => share.pack) ?? reader.arrivals(state, range).arrivals.map(packOf);
      if (packs.includes(pack)) yield* this.#read(state, range);
    }
  }

  *#read(state: PartitionState, range: VersionRange): Cooperative<void> {
    const { reader, checkOpen } = this.#options;
    for (let from: VersionRange['from'] | undefined = range.from; from !== undefined; ) {
      checkOpen();
      const { frames, truncated } = reader.page(state, { ...range, from }, PAGE_BYTES);
      const last = truncated ? frames.at(-1) : undefined;
      from = last && versionAfter(frameVersion(last));
      yield;
    }
  }
}
