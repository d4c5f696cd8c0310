/**
 * An index table (paged as in append-pages.ts) that remembers the append keys of trimmed records, so that a
 * retried append is recognized as a duplicate and a delayed earlier attempt is rejected.
 *
 *   partition u32 -> key count (upper bound) u32 | highest evicted key 16
 *
 * Keys usually ascend with time, so the lowest are evicted first. In the evicted range, a key can no longer
 * be proven new. A rebuilt index has lost all keys without knowing it, so its results are wrong for as long
 * as clients retry appends that were trimmed before the rebuild.
 */

import { APPEND_KEY_BYTES, type KeyClaim, LIMITS, VERSION_LOWEST } from '@mendlog/core';
import { AppendPages } from './append-pages.js';
import type { CheckedTable } from './checked-table.js';
import type { IndexWrites } from './index-writes.js';
import { type IndexedClaim, partitionIdKey, partitionLookup } from './table-keys.js';

export const FORGOTTEN: KeyClaim = { attempt: 0, version: VERSION_LOWEST };
/** Keys are only recounted once they may exceed the limit by this fraction. */
const SLACK = 0.1;

interface Count {
  readonly added: number;
  /** The highest evicted key, as a string without its namespace; empty if none was evicted. */
  readonly forgottenTo: string;
}

export class TrimmedAppends {
  readonly #table: CheckedTable;
  readonly #pages: AppendPages;

  constructor(table: CheckedTable) {
    this.#table = table;
    this.#pages = new AppendPages(table);
  }

  /** Returns the former holder of an append key, or the lowest version if it may have been evicted. */
  holder(partitionId: number, key: string): KeyClaim | undefined {
    const claim = this.#pages.holder(partitionId, key);
    if (claim !== undefined) return claim;
    return key.slice(1) <= this.#count(partitionId).forgottenTo ? FORGOTTEN : undefined;
  }

  add(writes: IndexWrites, partitionId: number, claims: readonly (readonly [string, IndexedClaim])[]): void {
    if (claims.length === 0) return;
    const { added, forgottenTo } = this.#count(partitionId);
    const kept = claims.filter(([key]) => key.slice(1) > forgottenTo);
    this.#pages.change(writes, partitionId, kept);
    this.#putCount(writes, partitionId, { added: added + kept.length, forgottenTo });
  }

  /** The highest key, remembered or evicted, without its namespace; empty if there is none. */
  highest(partitionId: number): string {
    const last = [...this.#pages.extents(partitionId)].at(-1);
    return last?.highest.toString('latin1') ?? this.#count(partitionId).forgottenTo;
  }

  /** Whether the number of keys may exceed the limit. */
  isFull(partitionId: number): boolean {
    return this.#count(partitionId).added > LIMITS.trimmedAppendsMax * (1 + SLACK);
  }

  /** Evicts the lowest keys in excess of the limit. */
  forget(writes: IndexWrites, partitionId: number): void {
    const pages = [...this.#pages.extents(partitionId)];
    let added = pages.reduce((sum, { keys }) => sum + keys, 0);
    let { forgottenTo } = this.#count(partitionId);
    for (const { at, keys, highest } of pages) {
      if (added - keys < LIMITS.trimmedAppendsMax) break;
      writes.remove(this.#table, at);
      added -= keys;
      forgottenTo = highest.toString('latin1');
    }
    this.#putCount(writes, partitionId, { added, forgottenTo });
  }

  #count(partitionId: number): Count {
    const value = this.#table.getBinaryFast(partitionLookup(partitionId));
    if (value === undefined) return { added: 0, forgottenTo: '' };
    return { added: value.readUInt32BE(0), forgottenTo: value.toString('latin1', 4) };
  }

  #putCount(writes: IndexWrites, partitionId: number, { added, forgottenTo }: Count): void {
    writes.begin(4 + APPEND_KEY_BYTES);
    writes.at = writes.bytes.writeUInt32BE(added, writes.at);
    writes.at += writes.bytes.write(forgottenTo, writes.at, 'latin1');
    writes.put(this.#table, partitionIdKey(partitionId), writes.end());
  }
}
