/**
 * Copies the records of a legacy store to a new store, keeping their positions in the arrival order, and compares the
 * digests of the two.
 */

import { isSameRow, packItems, ROW_BYTES } from '@mendlog/core';
import type { BlockStore } from '../engine/block-store.ts';
import { arrivalAt } from '../engine/blocks/block.ts';
import { totalBytes } from '../engine/blocks/frames.ts';
import { segmentOf } from '../engine/indexes/digest-tree.ts';
import type { IndexedPartition } from './index-rows.ts';
import type { LegacyPartition, LegacyStore } from './legacy-store.ts';
import { type CopiedRecord, LiveRecords } from './live-records.ts';
import { consecutive } from './log-entry.ts';
import { POSITIONS } from './pack-block.ts';
import type { Survey } from './survey.ts';

export interface CopyContext {
  readonly source: LegacyStore;
  readonly survey: Survey;
  readonly target: BlockStore;
  /** Yields to the event loop now and then. Rejects if the migration is aborted. */
  readonly pace: (share?: number) => Promise<void>;
  readonly onMismatch: (partition: string) => void;
}

const BATCH_BYTES = 512 * 1024;

/** Copies the live records. Skips those that the target already has from an interrupted migration. */
export async function copyRecords(context: CopyContext): Promise<void> {
  const { source, survey, target, pace } = context;
  const [live, batch] = [new LiveRecords(source, survey), new RecordBatch(context)];
  const done = target.lastTakenPosition;
  // Compare each partition at the point where the target has exactly the records that its old index covers.
  const uncompared = [...source.partitions.values()]
    .flatMap((partition) => (partition.indexed === undefined ? [] : { partition, ...partition.indexed }))
    .filter(({ applied }) => applied >= arrivalAt(done))
    .sort((a, b) => b.applied - a.applied);
  const compareBefore = async (arrival: number): Promise<void> => {
    while ((uncompared.at(-1)?.applied ?? arrival) < arrival) {
      const { partition, ...indexed } = uncompared.pop() as (typeof uncompared)[number];
      await batch.flush();
      if (!(await hasSameDigests(context, partition, indexed))) context.onMismatch(partition.name);
    }
  };
  const { packNumbers } = survey;
  for (const [i, number] of packNumbers.entries())
    for (const [arrival, records] of (number + 1) * POSITIONS > done ? live.ofPack(number) : []) {
      await compareBefore(arrival);
      await batch.add(records.filter(({ position }) => position > done));
      await pace(i / packNumbers.length);
    }
  await batch.flush();
  await compareBefore(Number.POSITIVE_INFINITY);
}

/**
 * Whether a copied partition matches the digests in the old index. If the root digests differ, the segments must agree,
 * except for those with a pending trim or purge, or with a record whose hash is lost.
 */
async function hasSameDigests(
  { source, survey, target, pace }: CopyContext,
  partition: LegacyPartition,
  indexed: IndexedPartition,
): Promise<boolean> {
  const { id, name, trimmedTo, purgedTo } = partition;
  if (isSameRow(target.summary(name)?.root ?? new Uint8Array(ROW_BYTES), indexed.root)) return true;
  const removedTo = Math.max(
    indexed.cleanedTo < trimmedTo ? trimmedTo : -1,
    indexed.purgedTo < purgedTo ? purgedTo : -1,
  );
  const unhashed = [...survey.suspects.values()].flatMap((own) =>
    own.filter(({ partitionId, tag }) => partitionId === id && tag === undefined),
  );
  const excused = new Set(unhashed.map(({ version }) => segmentOf(version.counter)));
  for (const [segment, digest] of source.index?.digests(id) ?? []) {
    if (segment <= segmentOf(removedTo) || excused.has(segment)) continue;
    if (!isSameRow(target.rows(name, 0, [{ from: segment, to: segment }]).subarray(-ROW_BYTES), digest))
      return false;
    await pace();
  }
  return removedTo >= 0 || excused.size > 0;
}

class RecordBatch {
  readonly #context: CopyContext;
  #records: CopiedRecord[] = [];
  #bytes = 0;

  constructor(context: CopyContext) {
    this.#context = context;
  }

  async add(records: readonly CopiedRecord[]): Promise<void> {
    this.#records.push(...records);
    // A frame may be a small view of a large entry, which stays in memory.
    this.#bytes += records.length === 0 ? 0 : Math.max(1024, totalBytes(records.map(({ frame }) => frame)));
    if (this.#bytes >= BATCH_BYTES) await this.flush();
  }

  /**
   * Writes the batched records, one command at a time, so that a failure leaves no gap that a resumed migration would
   * skip.
   */
  async flush(): Promise<void> {
    const { source, target } = this.#context;
    const parts = consecutive(this.#records, ({ placeholder }) => placeholder !== undefined);
    [this.#records, this.#bytes] = [[], 0];
    for (const [arePlaceholders, records] of parts) {
      const groups = consecutive(records, ({ partitionId }) => partitionId).map(([id, own]) =>
        packItems(
          (source.partitions.get(id) as LegacyPartition).name,
          own.map(({ frame }) => frame),
        ),
      );
      await target.restoreRecords(groups, {
        positions: records.map(({ position }) => position),
        ...(arePlaceholders && {
          tags: Buffer.concat(records.flatMap(({ placeholder }) => (placeholder ? [placeholder] : []))),
        }),
      });
    }
  }
}
