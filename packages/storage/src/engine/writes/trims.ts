/**
 * Trims and discards partitions. The watermark rises at once, and the records are then removed in steps, a few digest
 * segments at a time.
 */

import {
  APPEND_KEY_BYTES,
  type AppendClaim,
  compareClaims,
  DIGEST_LAYOUT,
  segmentCounters,
  unpackAppendClaims,
} from '@mendlog/core';
import { textOfKey } from '../../formats/bytes.ts';
import { hasPutKey } from '../blocks/block.ts';
import { overlapOf, SUM_BYTES, SUM_RECORDS } from '../indexes/digest-tree.ts';
import { findRecord, recordsOfSegment } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';
import { recountStale } from './recount.ts';
import { markRemoved, removePutKeys, removeRecords, removeSegment } from './remove-records.ts';

export function trimPartition(state: StoreState, partition: Partition, counter: number): void {
  const { row } = partition;
  row.trimmedTo = Math.max(row.trimmedTo, counter);
  row.head = Math.max(row.head, counter);
  state.uncleaned.add(partition);
  cleanStep(state, partition);
}

/**
 * Adopts another replica's claims of appends that were retried and then trimmed, and removes the earlier attempts of
 * those appends.
 */
export function adoptRetried(state: StoreState, partition: Partition, retried: Uint8Array): void {
  const claims = unpackAppendClaims(retried).filter(
    ({ version }) => version.counter <= partition.row.trimmedTo,
  );
  for (const claim of claims) {
    const held = partition.appends.claim(textOfKey(claim.id, 0, APPEND_KEY_BYTES));
    const loser = held !== undefined && compareClaims(claim, held) > 0 && findRecord(partition, held.version);
    if (loser) removeRecords(partition, [loser]);
  }
  state.addRetried(partition, claims);
}

export function discardPartition(state: StoreState, partition: Partition): void {
  state.partitions.delete(partition.row.name);
  partition.row.isDiscarded = true;
  trimPartition(state, partition, partition.row.head);
}

/**
 * Removes the next batch of trimmed records. This may drop old append keys from the index, which affects whether later
 * attempts with those keys are stored.
 */
export function cleanStep(state: StoreState, partition: Partition): void {
  const { row, digests, appends } = partition;
  const uncleaned = { from: row.cleanedTo + 1, to: row.trimmedTo };
  const retries: AppendClaim[][] = [];
  const { stepRows, blockBytes } = state.settings;
  let putBytesLeft = stepRows * blockBytes;
  row.cleanedTo = row.trimmedTo;
  for (const [segment, { buckets, sum }] of digests.within(uncleaned)) {
    const { from, to } = overlapOf(uncleaned, segmentCounters(segment));
    const isRemoved = to === segmentCounters(segment).to && removeSegment(partition, segment);
    const all = isRemoved ? [] : recordsOfSegment(partition, segment, { from, to });
    // Puts are read for their keys, so large ones take several steps.
    const putBytes = all.some(({ run }) => hasPutKey(run))
      ? Math.max(1, sum[SUM_BYTES] / sum[SUM_RECORDS])
      : 0;
    const last = Math.min(to, from + Math.floor(putBytesLeft / putBytes));
    const records = last === to ? all : all.filter(({ counter }) => counter <= last);
    putBytesLeft -= putBytes * records.length;
    retries.push(appends.trim(buckets, { from, to: last }));
    // The key of a corrupt put stays, and is harmless because its version is trimmed.
    removePutKeys(partition, records);
    markRemoved(partition, records);
    if (last === to && putBytesLeft > 0 && retries.length < stepRows) continue;
    row.cleanedTo = last;
    break;
  }
  state.addRetried(partition, retries.flat());
  appends.sweep(row.cleanedTo);
  recountStale(state, partition);
  state.changed(partition);
  if (row.cleanedTo < row.trimmedTo || (row.isDiscarded && deleteSomeKeys(state, partition))) return;
  state.uncleaned.delete(partition);
  if (row.isDiscarded) state.forget(partition);
}

/** Deletes a batch of a discarded partition's append or put keys. Returns false if none were left. */
function deleteSomeKeys({ settings }: StoreState, { appends, puts }: Partition): boolean {
  return [appends.rows, puts].some((rows) => {
    const keys = rows.keys('', settings.stepRows * DIGEST_LAYOUT.segmentSize);
    for (const key of keys) rows.delete(key);
    return keys.length > 0;
  });
}
