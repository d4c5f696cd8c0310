/**
 * Merges the small hints of a target while it is down. Each commit leaves a hint, and during a replay, listing,
 * decoding and deleting a hint costs more than sending its record does.
 *
 * The joined hint replaces the first of its parts, and is flushed before the others are deleted. A crash between the
 * two steps leaves some versions in two hints, and the target ignores their second delivery.
 */
import { groupValues, LIMITS, type StoredHintBatch } from '@mendlog/core';
import { type HintPolicy, hintedRecords, hintedVersions } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { HintCounts } from './hint-counts.ts';

interface HintJoinerOptions extends CommonParts<'runtime' | 'store'> {
  readonly policy: HintPolicy;
}

/** A hint is small if it has fewer records than this, and fewer bytes of them. */
const SMALL = { records: 32, bytes: 16 * 1024 };
/** A joined hint expires with its oldest part, so its parts differ in age by at most this share of the expiry time. */
const AGE_SHARE_MAX = 0.01;

export class HintJoiner {
  readonly #options: HintJoinerOptions;
  readonly #counts: HintCounts;
  /** For each target, the sequence of the last hint that has been examined. */
  readonly #examinedTo = new Map<string, number>();

  constructor(options: HintJoinerOptions, counts: HintCounts) {
    this.#options = options;
    this.#counts = counts;
  }

  /** Joins full pages of hints until `isOver` is true. No replay or drop may run for the target meanwhile. */
  async run(target: string, isOver: () => boolean): Promise<void> {
    const { runtime, store } = this.#options;
    const limit = LIMITS.joinedHintsMax;
    while (!isOver()) {
      const page = store.hints({ target, after: this.#examinedTo.get(target) ?? 0, limit });
      const last = page[limit - 1];
      if (last === undefined) return;
      // A page that fails is not tried again, because that could add its versions once more.
      this.#examinedTo.set(target, last.sequence);
      for (const parts of this.#runsOf(page)) await this.#join(parts);
      await runtime.nextIteration();
    }
  }

  /** Yields runs of small hints. A replay reads all records of a hint at once, so a run is no larger than a commit. */
  *#runsOf(page: readonly StoredHintBatch[]): Generator<StoredHintBatch[]> {
    const ageMsMax = AGE_SHARE_MAX * this.#options.policy.expiryMs;
    let run = { parts: [] as StoredHintBatch[], bytes: 0 };
    for (const hint of page) {
      const bytes = this.#bytesIfSmall(hint);
      const isNear = Math.abs(hint.createdAtMs - (run.parts[0] ?? hint).createdAtMs) <= ageMsMax;
      if (bytes === undefined || !isNear || run.bytes + bytes > LIMITS.batchBytesTarget) {
        yield run.parts;
        run = { parts: [], bytes: 0 };
      }
      if (bytes === undefined) continue;
      run.parts.push(hint);
      run.bytes += bytes;
    }
    yield run.parts;
  }

  /** The size of a hint's records. Undefined if the hint is large, carries its records, is corrupt or has failed. */
  #bytesIfSmall(hint: StoredHintBatch): number | undefined {
    const isPlain = hint.payload === undefined && hint.isDamaged !== true && hint.attempts === 0;
    if (!isPlain || hintedRecords(hint) >= SMALL.records) return undefined;
    let bytes = 0;
    for (const { partition, versions } of hint.groups) {
      for (const frame of this.#options.store.readVersions(partition, hintedVersions(versions), SMALL.bytes))
        bytes += frame.length;
      if (bytes >= SMALL.bytes) return undefined;
    }
    return bytes;
  }

  async #join(parts: readonly StoredHintBatch[]): Promise<void> {
    const { store } = this.#options;
    const [first, ...others] = parts;
    if (first === undefined || others.length === 0) return;
    await store.putHint({ ...first, groups: joinedGroups(parts) });
    try {
      await store.deleteHints(others);
    } catch (thrown) {
      for (const hint of others) this.#counts.found(hint);
      throw thrown;
    }
  }
}

function joinedGroups(hints: readonly StoredHintBatch[]): StoredHintBatch['groups'] {
  const groups = hints.flatMap((hint) => hint.groups);
  const byPartition = groupValues(groups, ({ partition, versions }) => [partition, versions]);
  return Array.from(byPartition, ([partition, lists]) => ({ partition, versions: Buffer.concat(lists) }));
}
