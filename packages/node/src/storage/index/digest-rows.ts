/** Writes the digest rows affected by an index change, and the partitions' new roots. */
import { type DigestKernel, ROW_BYTES, rowSpan, type TimeWindow } from '@mendlog/core';
import type { IndexTables } from './index-tables.js';
import type { IndexWrites } from './index-writes.js';
import { DIGEST_LEVELS, EMPTY_ROW, type RowChanges } from './row-changes.js';
import {
  type IndexedPartition,
  partitionLookup,
  partitionValue,
  rowLookup,
  segmentTimes,
  segmentValue,
} from './table-keys.js';

export const EMPTY_PARTITION: IndexedPartition = {
  applied: 0,
  head: 0,
  cleanedTo: 0,
  purgedTo: 0,
  bytes: 0,
  root: EMPTY_ROW,
  appendHead: '',
};

const NO_TIME: TimeWindow = { fromMs: Number.POSITIVE_INFINITY, toMs: Number.NEGATIVE_INFINITY };

/** The indexed state of partitions after a change. */
export type ChangedPartitions = ReadonlyMap<number, IndexedPartition>;

export class DigestRows {
  readonly #tables: Pick<IndexTables, 'rows' | 'partitions'>;
  readonly #kernel: DigestKernel;

  constructor(tables: Pick<IndexTables, 'rows' | 'partitions'>, kernel: DigestKernel) {
    this.#tables = tables;
    this.#kernel = kernel;
  }

  /** Writes the changed rows and the partitions, and stores their new roots in `after`. */
  write(
    writes: IndexWrites,
    changes: RowChanges,
    { before, after }: { before: ChangedPartitions; after: Map<number, IndexedPartition> },
  ): void {
    const roots = new Map<number, Uint8Array>();
    if (!changes.isEmpty) {
      for (const level of DIGEST_LEVELS) this.#writeLevel(writes, level, changes, { before, after });
      const { rows, partitionIds } = changes.roots(this.#kernel, (id, out) =>
        out.set(after.get(id)?.root ?? EMPTY_ROW),
      );
      for (const [i, id] of partitionIds.entries()) {
        roots.set(id, rows.subarray(i * ROW_BYTES, (i + 1) * ROW_BYTES));
      }
    }
    for (const [id, changed] of after) {
      const partition = { ...changed, root: roots.get(id) ?? changed.root };
      after.set(id, partition);
      writes.put(this.#tables.partitions, partitionLookup(id), partitionValue(partition));
    }
  }

  #writeLevel(
    writes: IndexWrites,
    level: number,
    changes: RowChanges,
    { before, after }: { before: ChangedPartitions; after: ChangedPartitions },
  ): void {
    if (areRootRows(level, after)) return;
    const timesBefore: (TimeWindow | undefined)[] = [];
    const { rows, partitionIds, indexes, fromMs, toMs } = changes.level(
      this.#kernel,
      level,
      (id, index, out) => {
        const partition = before.get(id) ?? EMPTY_PARTITION;
        if (isRootRow(level, partition)) {
          if (index === 0) out.set(partition.root);
          return;
        }
        const value = this.#tables.rows.getBinaryFast(rowLookup(id, level, index)) as Buffer | undefined;
        if (value !== undefined) for (let i = 0; i < ROW_BYTES; i++) out[i] = value[i] as number;
        if (level === 0) timesBefore.push(value && segmentTimes(value));
      },
    );
    for (let i = 0; i < indexes.length; i++) {
      const id = partitionIds[i] as number;
      if (isRootRow(level, after.get(id) ?? EMPTY_PARTITION)) continue;
      const key = rowLookup(id, level, indexes[i] as number);
      const sum = rows.subarray(i * ROW_BYTES, (i + 1) * ROW_BYTES);
      // A missing row counts as empty, so trimmed ranges leave nothing behind.
      if (Buffer.compare(sum, EMPTY_ROW) === 0) writes.remove(this.#tables.rows, key);
      else if (level > 0) writes.put(this.#tables.rows, key, sum);
      else {
        const { fromMs: oldFromMs, toMs: oldToMs } = timesBefore[i] ?? NO_TIME;
        const times = {
          fromMs: Math.min(oldFromMs, fromMs[i] as number),
          toMs: Math.max(oldToMs, toMs[i] as number),
        };
        writes.put(this.#tables.rows, key, segmentValue(sum, times));
      }
    }
    const changed = new Set(partitionIds.filter((_, i) => indexes[i] === 0));
    for (const [id, partition] of after) {
      const was = before.get(id) ?? EMPTY_PARTITION;
      const isFirstStored = isRootRow(level, was) && !isRootRow(level, partition);
      if (!isFirstStored || changed.has(id) || Buffer.compare(was.root, EMPTY_ROW) === 0) continue;
      writes.put(this.#tables.rows, rowLookup(id, level, 0), Uint8Array.from(was.root));
    }
  }
}

/**
 * Whether all counters of a partition fall in the first row of a level. That row equals the root and is not
 * stored, so a small partition costs two rows per step instead of four and a root. Segments (level 0) are
 * always stored, because they carry timestamps.
 */
export function isRootRow(level: number, { head }: IndexedPartition): boolean {
  return level > 0 && head < rowSpan(level);
}

function areRootRows(level: number, partitions: ChangedPartitions): boolean {
  for (const partition of partitions.values()) if (!isRootRow(level, partition)) return false;
  return true;
}
