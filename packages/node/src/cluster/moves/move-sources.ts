/** The requests that an old replica serves during a move (a membership change), besides anti-entropy sessions. */

import type { TailPage } from '@mendlog/core';
import {
  type ArrivalCursor,
  encodeItems,
  LIMITS,
  MendlogError,
  type RecordKey,
  type Store,
} from '@mendlog/core';
import type { Membership, Roster } from '@mendlog/core/cluster';
import { PAGE_BYTES_MAX } from '@mendlog/core/quorum';
import { replicasIn } from '../../peers/replica-set-cache.ts';
import type { PlannedCopy } from '../../protocol/membership-messages.ts';
import { adoptTrim } from '../../repair/anti-entropy/adopt-trim.ts';
import type { Catalog } from '../catalog/catalog.ts';

/**
 * Returns a page of the partition's records that arrived after a cursor. Without a cursor, returns no records and a
 * cursor at the end of the arrival log.
 */
export function arrivalsOf(store: Store, partition: string, after: ArrivalCursor | undefined) {
  const limits = { recordsMax: LIMITS.batchRecordsMax, bytesMax: PAGE_BYTES_MAX };
  const { records, cursor, atEnd, unreadable }: TailPage =
    after === undefined
      ? { records: [], cursor: store.arrivalEnd(), atEnd: true }
      : store.tail({ after, partitions: new Set([partition]), ...limits });
  // Fail the copy on corrupt records. The anti-entropy session of its next attempt repairs them.
  if (unreadable !== undefined)
    throw new MendlogError('UNAVAILABLE', `new records of ${partition} are corrupt`);
  const frames = records.map(({ frame }) => frame);
  return { packed: encodeItems(partition, frames), purgedTo: store.purgedTo(partition), cursor, atEnd };
}

/** Trims as far as the new replica has, and returns the highest trimmed append key of each partition that has one. */
export async function trimmedKeysOf(
  store: Store,
  trims: readonly { readonly partition: string; readonly counter: number }[],
): Promise<{ partition: string; key: RecordKey }[]> {
  await Promise.all(trims.map((trim) => adoptTrim(store, trim)));
  for (const { partition, counter } of trims) await cleanedUpTo(store, partition, counter);
  return trims.flatMap(({ partition }) => {
    const key = store.handover.highestTrimmedKey(partition);
    return key === undefined ? [] : { partition, key };
  });
}

/** Bounds the wait for trimmed records to be removed, because on a failing disk the removal makes no progress. */
const TRIM_STEPS_MAX = 1000;

/**
 * Waits until the records trimmed up to `counter` have been removed. Each repeat of the trim waits for one step of the
 * removal. `cleaned()` may wait until all writes pause, so it is the last resort.
 */
async function cleanedUpTo(store: Store, partition: string, counter: number): Promise<void> {
  const isClean = (): boolean => (store.summary(partition)?.cleanedTo ?? counter) >= counter;
  for (let step = 0; step < TRIM_STEPS_MAX && !isClean(); step++) await store.trim(partition, counter);
  if (!isClean()) await store.cleaned();
}

/**
 * Estimates how much a move would copy to each node. Counts only the partitions whose first remaining replica is this
 * node, so that the estimates of all nodes add up. Throws UNAVAILABLE.
 */
export function plannedCopiesFrom(
  { self, store, catalog }: { readonly self: string; readonly store: Store; readonly catalog: Catalog },
  { roster }: Membership,
  { to, gone }: { readonly to: Roster; readonly gone: readonly string[] },
): PlannedCopy[] {
  const blocked = catalog.blockedWithout(gone);
  // @mutation needed-lost-node-removed
  if (blocked !== undefined) throw new MendlogError('UNAVAILABLE', blocked, { details: { missing: gone } });
  const transfers: PlannedCopy[] = [];
  for (const { partition, records, bytes } of store.summaries()) {
    const own = catalog.factorOf(partition);
    const from = replicasIn(roster, partition, own);
    if (records === 0 || from.find((nodeId) => !gone.includes(nodeId)) !== self) continue;
    for (const node of replicasIn(to, partition, own))
      if (!from.includes(node)) transfers.push({ node, partitions: 1, bytes });
  }
  return summed(transfers);
}

/** Sums the transfers by destination node, and sorts them by node ID. */
export function summed(transfers: readonly PlannedCopy[]): PlannedCopy[] {
  const sums = new Map<string, PlannedCopy>();
  for (const { node, partitions, bytes } of transfers) {
    const sum = sums.get(node) ?? { partitions: 0, bytes: 0 };
    sums.set(node, { node, partitions: sum.partitions + partitions, bytes: sum.bytes + bytes });
  }
  return [...sums.values()].sort((a, b) => (a.node < b.node ? -1 : 1));
}
