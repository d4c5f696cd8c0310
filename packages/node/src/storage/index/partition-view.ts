/** The input and output of an index step for one partition. */
import type { Version } from '@mendlog/core';
import type { LocatedRecord, Run } from '../log/located-record.js';
import type { IndexedClaim } from './table-keys.js';

export interface PartitionChange {
  /** Records to add, ascending by version. */
  readonly added: readonly Run[];
  /** Records to remove from the index, ascending by version. */
  readonly removed: readonly LocatedRecord[];
  /** New records that were superseded immediately. */
  readonly dead: readonly LocatedRecord[];
  /** The new holder of each changed key; undefined if it has none. */
  readonly keys: ReadonlyMap<string, IndexedClaim | undefined>;
  /** All added records have append keys that ascend from above the highest. These are not in `keys`. */
  readonly hasNewAppends: boolean;
  /**
   * Entries with a record superseded by a lower version, such as a delayed earlier attempt. A trim could
   * remove only the lower one, and with it the evidence that the other is dead, so that must leave the log.
   */
  readonly compactable: ReadonlySet<number>;
}

/** The indexed state of the partition. */
export interface PartitionView {
  /** Its highest counter. */
  readonly head: number;
  /** Its highest append key. */
  readonly appendHead: string;
  /** The trim watermark: a record at or below it holds no key. */
  readonly trimmedTo: number;
  /** Some keyed records are corrupt and may be among the new ones, so keys in frames cannot be trusted. */
  readonly hasDamaged: boolean;
  /** The purge watermark: no record above it is purged. */
  readonly purgedTo: number;
  /** Whether a record is purged, even if it is still in the log. */
  isPurged(record: Pick<LocatedRecord, 'version' | 'arrival' | 'isTombstone'>): boolean;
  /** Whether this entry is in a pack, or was lost with one. */
  isPacked(arrival: number): boolean;
  find(version: Version): LocatedRecord | undefined;
  holder(key: string): IndexedClaim | undefined;
  /** The key and attempt of a keyed record, or undefined if its frame is corrupt. */
  keyOf(record: LocatedRecord): { key: string; attempt: number } | undefined;
}
