/** A partition's records and summary, taken at one instant. Many small snapshots fit in one message. */

import { LIMITS } from '../../common/limits.ts';
import { ROW_BYTES } from '../../digest/kernel.ts';
import { rowCount } from '../../digest/row-count.ts';
import { MendlogError } from '../../errors/mendlog-error.ts';
import type { Store } from '../../ports/store.ts';
import { type PackedGroup, packItems } from '../../protocol/packed.ts';
import { PAGE_BYTES_MAX, type RangeStore } from '../../quorum/range-reads/serve-range-request.ts';
import { VERSION_HIGHEST, VERSION_LOWEST } from '../../record/versions-and-ids.ts';
import type { ReplicaSummary } from './merkle-descent-session.ts';

export interface PartitionSnapshot {
  readonly records: PackedGroup;
  /** The sender's summary of the partition when it read the records. */
  readonly side: ReplicaSummary;
}

export const EMPTY_REPLICA: ReplicaSummary = {
  root: new Uint8Array(ROW_BYTES),
  trimmedTo: 0,
  purgedTo: 0,
  retried: new Uint8Array(0),
};

/** Summarises a partition of this store. An unknown partition counts as empty. */
export function replicaSummary(store: Pick<Store, 'summary'>, partition: string): ReplicaSummary {
  const { root, trimmedTo, purgedTo, retried } = store.summary(partition) ?? EMPTY_REPLICA;
  return { root, trimmedTo, purgedTo, retried };
}

/** The number of records in a replica's summary. */
export function recordsOf({ root }: Pick<ReplicaSummary, 'root'>): number {
  return rowCount(root);
}

/** Snapshots as many leading partitions as fit in a page, at least one. A large one may be incomplete. */
export function partitionSnapshots(
  store: RangeStore & Pick<Store, 'summary'>,
  partitions: readonly string[],
  bytesMax: number = PAGE_BYTES_MAX,
): PartitionSnapshot[] {
  const snapshots: PartitionSnapshot[] = [];
  let bytes = 0;
  let records = 0;
  for (const partition of partitions) {
    const side = replicaSummary(store, partition);
    records += recordsOf(side);
    if (snapshots.length > 0 && (bytes >= bytesMax || records > LIMITS.fillPageRecords)) break;
    const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: LIMITS.batchRecordsMax };
    const { frames } = store.readRange(partition, range, bytesMax);
    const group = packItems(partition, frames);
    bytes += group.bytes.length;
    snapshots.push({ records: group, side });
  }
  return snapshots;
}

/**
 * Whether a snapshot contains every record that its summary counts. A snapshot omits corrupt records and those that
 * exceed its size limit.
 */
export function hasAllRecords({ records, side }: PartitionSnapshot): boolean {
  return records.ends.length === recordsOf(side);
}

/** Throws MALFORMED unless the snapshots cover a prefix of the requested partitions. */
export function checkSnapshots(requested: readonly string[], snapshots: readonly PartitionSnapshot[]): void {
  const isValid =
    snapshots.length >= Math.min(1, requested.length) &&
    snapshots.length <= requested.length &&
    snapshots.every(
      ({ records, side }, i) => records.partition === requested[i] && side.root.length === ROW_BYTES,
    );
  if (!isValid) throw new MendlogError('MALFORMED', 'the snapshots do not match the requested partitions');
}
