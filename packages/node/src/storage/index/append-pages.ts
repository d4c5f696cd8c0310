/**
 * Maps append keys to their holders, many keys per page. Append keys ascend with time, so the keys of an
 * index step are usually above all stored ones and cost one write per page instead of one per key.
 *
 *   partition u32 | lowest key 16  ->  per key, ascending: key 16 | claim 23 (table-keys.ts)
 *
 * A page covers the keys from its own table key up to the next page's. Its lowest actual key may be higher.
 */

import { APPEND_KEY_BYTES, APPEND_NAMESPACE } from '@mendlog/core';
import { copy16 } from '../bytes/copy-bytes.js';
import { lowerBound } from '../bytes/lower-bound.js';
import type { Run } from '../log/located-record.js';
import type { CheckedTable } from './checked-table.js';
import type { IndexWrites } from './index-writes.js';
import {
  appendLookup,
  CLAIM_BYTES,
  claimOf,
  claimValue,
  type IndexedClaim,
  partitionIdKey,
  writeClaimOf,
} from './table-keys.js';

const PLACE_BYTES = APPEND_KEY_BYTES + CLAIM_BYTES;
/** Two such pages fill one LMDB page. */
const PAGE_KEYS_MAX = 50;
const KEY_LOWEST = new Uint8Array(APPEND_KEY_BYTES);
const KEY_HIGHEST = new Uint8Array(APPEND_KEY_BYTES).fill(0xff);

/** A namespace-prefixed key string and its new claim, or undefined if no record holds it any more. */
export type ClaimChange = readonly [key: string, claim: IndexedClaim | undefined];

/** A page read from the table. LMDB's iterators return copies. */
class AppendPage {
  /** Its key in the table. */
  readonly at: Buffer;
  readonly bytes: Buffer;
  readonly keys: number;

  constructor(at: Buffer, bytes: Buffer) {
    this.at = at;
    this.bytes = bytes;
    this.keys = bytes.length / PLACE_BYTES;
  }

  key(place: number): Buffer {
    return this.bytes.subarray(place * PLACE_BYTES, place * PLACE_BYTES + APPEND_KEY_BYTES);
  }

  claim(place: number): Buffer {
    return this.bytes.subarray(place * PLACE_BYTES + APPEND_KEY_BYTES, (place + 1) * PLACE_BYTES);
  }

  /** The first position whose key is not below `key`. */
  placeOf(key: Uint8Array): number {
    return lowerBound(this.keys, (place) => Buffer.compare(this.key(place), key) < 0);
  }

  find(key: Uint8Array): Buffer | undefined {
    const place = this.placeOf(key);
    return place < this.keys && this.key(place).equals(key) ? this.claim(place) : undefined;
  }
}

type PagesTable = Pick<CheckedTable, 'getRange' | 'put' | 'remove'>;

export class AppendPages {
  readonly #table: PagesTable;

  constructor(table: PagesTable) {
    this.#table = table;
  }

  /** Returns the encoded claim for the key at `start`, or undefined if no record holds it. */
  claimAt(partitionId: number, bytes: Uint8Array, start: number): Buffer | undefined {
    const key = bytes.subarray(start, start + APPEND_KEY_BYTES);
    return this.#pageOf(partitionId, key)?.find(key);
  }

  holder(partitionId: number, key: string): IndexedClaim | undefined {
    const claim = this.claimAt(partitionId, bytesOf(key), 0);
    return claim && claimOf(claim);
  }

  /** Lists up to `limit` keys above `after` with their claims, ascending. The empty string sorts first. */
  after(partitionId: number, after: string, limit: number): { key: string; claim: IndexedClaim }[] {
    const found: { key: string; claim: IndexedClaim }[] = [];
    const above = after === '' ? undefined : bytesOf(after);
    const first = above && this.#pageOf(partitionId, above);
    const start = first?.at ?? pageKey(partitionId, above ?? KEY_LOWEST);
    for (const { key, value } of this.#table.getRange({ start, end: pageKey(partitionId + 1, KEY_LOWEST) })) {
      const page = new AppendPage(key, value);
      for (let place = 0; place < page.keys; place++) {
        if (found.length === limit) return found;
        if (above !== undefined && Buffer.compare(page.key(place), above) <= 0) continue;
        found.push({ key: textOf(page.key(place)), claim: claimOf(page.claim(place)) });
      }
    }
    return found;
  }

  /** Yields the key count and highest key of each page of a partition, ascending. */
  *extents(partitionId: number): Generator<{ at: Buffer; keys: number; highest: Buffer }> {
    const range = { start: pageKey(partitionId, KEY_LOWEST), end: partitionIdKey(partitionId + 1) };
    for (const { key: at, value } of this.#table.getRange(range)) {
      const page = new AppendPage(at, value);
      yield { at, keys: page.keys, highest: page.key(page.keys - 1) };
    }
  }

  /** Appends the keys of runs, which must ascend from above all stored keys. Fills the last page first. */
  append(writes: IndexWrites, partitionId: number, runs: readonly Run[]): void {
    let left = 0;
    for (const { from, to } of runs) left += to - from;
    if (left === 0) return;
    const last = this.#pageOf(partitionId, KEY_HIGHEST);
    let room = 0;
    if (last !== undefined && last.keys < PAGE_KEYS_MAX) {
      room = Math.min(left, PAGE_KEYS_MAX - last.keys);
      writes.begin((last.keys + room) * PLACE_BYTES);
      writes.bytes.set(last.bytes, writes.at);
      writes.at += last.keys * PLACE_BYTES;
    }
    let at = last?.at;
    for (const { entry, from, to } of runs) {
      for (let place = from; place < to; place++) {
        const start = entry.appendKeyAt(place);
        if (room === 0) {
          room = Math.min(left, PAGE_KEYS_MAX);
          writes.begin(room * PLACE_BYTES);
          at = undefined;
        }
        at ??= pageKey(partitionId, entry.bytes.subarray(start, start + APPEND_KEY_BYTES));
        copy16(writes.view, writes.at, entry.view, start);
        writeClaimOf(writes.view, writes.at + APPEND_KEY_BYTES, entry, place);
        writes.at += PLACE_BYTES;
        room--;
        left--;
        if (room === 0) writes.put(this.#table, at, writes.end());
      }
    }
  }

  /** Applies changes to arbitrary keys. Each key may occur only once. */
  change(writes: IndexWrites, partitionId: number, changes: readonly ClaimChange[]): void {
    const sorted = [...changes].sort(([a], [b]) => (a < b ? -1 : 1));
    for (let from = 0; from < sorted.length; ) {
      const first = bytesOf((sorted[from] as ClaimChange)[0]);
      const next = from + 1 < sorted.length ? this.#pageStartAbove(partitionId, first) : undefined;
      const to =
        next === undefined
          ? sorted.length
          : lowerBound(sorted.length, (i) => (sorted[i] as ClaimChange)[0] < next);
      const page = this.#pageOf(partitionId, first);
      this.#changePage(writes, { partitionId, page, changes: sorted.slice(from, to) });
      from = to;
    }
  }

  /** If `page` is undefined, the keys are below all existing pages and get new ones. */
  #changePage(
    writes: IndexWrites,
    {
      partitionId,
      page,
      changes,
    }: { partitionId: number; page: AppendPage | undefined; changes: readonly ClaimChange[] },
  ): void {
    const after = merged(page, changes);
    if (page !== undefined && after.length === 0) writes.remove(this.#table, page.at);
    for (let from = 0; from < after.length; from += PAGE_KEYS_MAX) {
      const part = after.slice(from, from + PAGE_KEYS_MAX);
      const first = part[0] as Uint8Array;
      writes.begin(part.length * PLACE_BYTES);
      for (const bytes of part) {
        writes.bytes.set(bytes, writes.at);
        writes.at += PLACE_BYTES;
      }
      const at = from === 0 && page !== undefined ? page.at : appendLookup(partitionId, first, 0);
      writes.put(this.#table, at, writes.end());
    }
  }

  /** The lowest key covered by the page after the one that covers `key`, if there is such a page. */
  #pageStartAbove(partitionId: number, key: Uint8Array): string | undefined {
    const range = { start: pageKey(partitionId, key), end: partitionIdKey(partitionId + 1) };
    for (const { key: at } of this.#table.getRange({ ...range, exclusiveStart: true, limit: 1 }))
      return textOf(at.subarray(-APPEND_KEY_BYTES));
    return undefined;
  }

  /** The page that covers a key. */
  #pageOf(partitionId: number, key: Uint8Array): AppendPage | undefined {
    const range = { start: pageKey(partitionId, key), end: pageKey(partitionId, KEY_LOWEST) };
    const pages = this.#table.getRange({ ...range, reverse: true, inclusiveEnd: true, limit: 1 });
    for (const { key: at, value } of pages) return new AppendPage(at, value);
    return undefined;
  }
}

/** Merges changes into the entries of a page, in ascending order. */
function merged(page: AppendPage | undefined, changes: readonly ClaimChange[]): Uint8Array[] {
  const places: Uint8Array[] = [];
  let place = 0;
  const takeUpTo = (end: number) => {
    for (; page !== undefined && place < end; place++)
      places.push(page.bytes.subarray(place * PLACE_BYTES, (place + 1) * PLACE_BYTES));
  };
  for (const [text, claim] of changes) {
    const key = bytesOf(text);
    takeUpTo(page?.placeOf(key) ?? 0);
    if (page !== undefined && place < page.keys && page.key(place).equals(key)) place++;
    if (claim !== undefined) places.push(Buffer.concat([key, claimValue(claim)]));
  }
  takeUpTo(page?.keys ?? 0);
  return places;
}

function pageKey(partitionId: number, key: Uint8Array): Buffer {
  return Buffer.from(appendLookup(partitionId, key, 0));
}

/** Converts a key string to bytes, without its namespace. */
function bytesOf(key: string): Buffer {
  return Buffer.from(key.slice(1), 'latin1');
}

function textOf(key: Buffer): string {
  return String.fromCharCode(APPEND_NAMESPACE) + key.toString('latin1');
}
