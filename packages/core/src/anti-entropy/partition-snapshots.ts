/**
 * Partitions as a whole: all records of each and what stands for them, taken at one moment. Many small ones fit one message.
 */

import { PAGE_BYTES_MAX, type RangeStore } from '../coordination/serve-range-request.js';
import { ROW_BYTES } from '../digest/kernel.js';
import { rowCount } from '../digest/row-count.js';
import { MendlogError } from '../errors.js';
import { LIMITS } from '../limits.js';
import type { Store } from '../ports/store.js';
import { type PackedGroup, packItems } from '../protocol/packed.js';
import { VERSION_HIGHEST, VERSION_LOWEST } from '../version.js';
import type { ReplicaSummary } from './session.js';

export interface PartitionSnapshot {
  readonly records: PackedGroup;
  readonly side: ReplicaSummary;
}

export const EMPTY_REPLICA: ReplicaSummary = {
  root: new Uint8Array(ROW_BYTES),
  trimmedTo: 0,
  purgedTo: 0,
  retried: new Uint8Array(0),
};

/** An unknown partition is an empty one. */
export function replicaSummary(store: Pick<Store, 'summary'>, partition: string): ReplicaSummary {
  const { root, trimmedTo, purgedTo, retried } = store.summary(partition) ?? EMPTY_REPLICA;
  return { root, trimmedTo, purgedTo, retried };
}

/** How many records a side holds. */
export function recordsOf({ root }: Pick<ReplicaSummary, 'root'>): number {
  return rowCount(root);
}

/** The first of these partitions, one at least: as many as fit a page. Of one that does not fit some records are missing. */
export function partitionSnapshots(
  store: RangeStore & Pick<Store, 'summary'>,
  partitions: readonly string[],
): PartitionSnapshot[] {
  const wholes: PartitionSnapshot[] = [];
  let bytes = 0;
  let records = 0;
  for (const partition of partitions) {
    const side = replicaSummary(store, partition);
    records += recordsOf(side);
    if (wholes.length > 0 && (bytes >= PAGE_BYTES_MAX || records > LIMITS.fillPageRecords)) break;
    const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: LIMITS.batchRecordsMax };
    const { frames } = store.readRange(partition, range, PAGE_BYTES_MAX);
    const group = packItems(partition, frames);
    bytes += group.bytes.length;
    wholes.push({ records: group, side });
  }
  return wholes;
}

/** Whether all records are there that the side tells of: some may be damaged, or too many. */
export function isWhole({ records, side }: PartitionSnapshot): boolean {
  return records.ends.length === recordsOf(side);
}

/** Throws MALFORMED where this is no answer about the first of these partitions. */
export function checkSnapshots(asked: readonly string[], wholes: readonly PartitionSnapshot[]): void {
  const isAnswer =
    wholes.length >= Math.min(1, asked.length) &&
    wholes.length <= asked.length &&
    wholes.every(({ records, side }, i) => records.partition === asked[i] && side.root.length === ROW_BYTES);
  if (!isAnswer) throw new MendlogError('MALFORMED', 'other partitions were asked for');
}
