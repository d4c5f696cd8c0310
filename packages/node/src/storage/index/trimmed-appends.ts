/**
 * Who held the append keys of records that a trim has taken: who makes an append again learns that it was there, and an
 * earlier attempt that comes late stays away. A table of the index, whose pages are those of append-pages.ts.
 *
 *   partition u32 -> keys that were added since the last look u32 | the highest that is forgotten 16
 *
 * As a rule keys ascend with time, so the lowest are forgotten first. Of those nobody can tell any more that they were
 * never there. An index that is made anew has forgotten all, and does not know it: what it tells is wrong for as long as
 * clients make appends again that were trimmed before.
 */

import { APPEND_KEY_BYTES, type KeyClaim, LIMITS, VERSION_LOWEST } from '@mendlog/core';
import { AppendPages } from './append-pages.js';
import type { CheckedTable } from './checked-table.js';
import type { IndexWrites } from './index-writes.js';
import { type IndexedClaim, partitionIdKey, partitionLookup } from './table-keys.js';

const FORGOTTEN: KeyClaim = { attempt: 0, version: VERSION_LOWEST };
/** They are counted only when there may be so many more than are kept. */
const SLACK = 0.1;

interface Count {
  readonly added: number;
  /** As a text of its bytes, without its namespace; empty where nothing is forgotten. */
  readonly forgottenTo: string;
}

export class TrimmedAppends {
  readonly #table: CheckedTable;
  readonly #pages: AppendPages;

  constructor(table: CheckedTable) {
    this.#table = table;
    this.#pages = new AppendPages(table);
  }

  /** Who held an append key; the lowest version where that may be forgotten. */
  holder(partitionId: number, key: string): KeyClaim | undefined {
    const claim = this.#pages.holder(partitionId, key);
    if (claim !== undefined) return claim;
    return key.slice(1) <= this.#count(partitionId).forgottenTo ? FORGOTTEN : undefined;
  }

  /** Takes in who held these keys. */
  add(writes: IndexWrites, partitionId: number, claims: readonly (readonly [string, IndexedClaim])[]): void {
    if (claims.length === 0) return;
    const { added, forgottenTo } = this.#count(partitionId);
    const kept = claims.filter(([key]) => key.slice(1) > forgottenTo);
    this.#pages.change(writes, partitionId, kept);
    this.#putCount(writes, partitionId, { added: added + kept.length, forgottenTo });
  }

  /** There may be more than are kept. */
  isFull(partitionId: number): boolean {
    return this.#count(partitionId).added > LIMITS.trimmedAppendsMax * (1 + SLACK);
  }

  /** Forgets the lowest, as far as there are more than are kept. */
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
