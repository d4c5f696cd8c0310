/**
 * Partitions as a whole: all records of each and what stands for them, taken at one moment. Many small ones fit one message.
 */

import { PAGE_BYTES_MAX, type RangeStore } from '../coordination/answer-range-question.js';
import { ROW_BYTES } from '../digest/kernel.js';
import { rowCount } from '../digest/row-count.js';
import { MendlogError } from '../errors.js';
import { LIMITS } from '../limits.js';
import type { Store } from '../ports/store.js';
import { type PackedGroup, packItems } from '../protocol/packed.js';
import { VERSION_HIGHEST, VERSION_LOWEST } from '../version.js';
import type { SideSummary } from './session.js';

export interface WholePartition {
  readonly records: PackedGroup;
  readonly side: SideSummary;
}

export const EMPTY_SIDE: SideSummary = {
  root: new Uint8Array(ROW_BYTES),
  trimmedTo: 0,
  purgedTo: 0,
  retried: new Uint8Array(0),
};

/** An unknown partition is an empty one. */
export function sideSummary(store: Pick<Store, 'summary'>, partition: string): SideSummary {
  const { root, trimmedTo, purgedTo, retried } = store.summary(partition) ?? EMPTY_SIDE;
  return { root, trimmedTo, purgedTo, retried };
}

/** How many records a side holds. */
export function recordsOf({ root }: Pick<SideSummary, 'root'>): number {
  return rowCount(root);
}

/** The first of these partitions, one at least: as many as fit a page. Of one that does not fit some records are missing. */
export function wholePartitions(
  store: RangeStore & Pick<Store, 'summary'>,
  partitions: readonly string[],
): WholePartition[] {
  const wholes: WholePartition[] = [];
  let bytes = 0;
  let records = 0;
  for (const partition of partitions) {
    const side = sideSummary(store, partition);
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
export function isWhole({ records, side }: WholePartition): boolean {
  return records.ends.length === recordsOf(side);
}

/** Throws MALFORMED where this is no answer about the first of these partitions. */
export function checkWholes(asked: readonly string[], wholes: readonly WholePartition[]): void {
  const isAnswer =
    wholes.length >= Math.min(1, asked.length) &&
    wholes.length <= asked.length &&
    wholes.every(({ records, side }, i) => records.partition === asked[i] && side.root.length === ROW_BYTES);
  if (!isAnswer) throw new MendlogError('MALFORMED', 'other partitions were asked for');
}
