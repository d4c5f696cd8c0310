/**
 * Maps append keys to their holders, many keys per page. Append keys ascend with time, so the keys of an
 * index step are usually above all stored ones and cost one write per page instead of one per key.
 *
 *   partition u32 | lowest key 16  ->  page (append-page.ts)
 *
 * A page covers the keys from its own table key up to the next page's. Its lowest actual key may be higher.
 */

import { APPEND_KEY_BYTES, APPEND_NAMESPACE, formatVersion, type Version } from '@mendlog/core';
import { compareAppendKeys } from '../bytes/append-keys.js';
import { lowerBound } from '../bytes/lower-bound.js';
import type { Run } from '../log/located-record.js';
import { AppendPage, AppendPageWriter, PLACE_CLAIM_AT } from './append-page.js';
import type { CheckedTable } from './checked-table.js';
import type { IndexWrites } from './index-writes.js';
import { appendLookup, claimOf, claimValue, type IndexedClaim, partitionIdKey } from './table-keys.js';

const KEY_LOWEST = new Uint8Array(APPEND_KEY_BYTES);
const KEY_HIGHEST = new Uint8Array(APPEND_KEY_BYTES).fill(0xff);

/** A namespace-prefixed key string and its new claim, or undefined if no record holds it any more. */
export type ClaimChange = readonly [key: string, claim: IndexedClaim | undefined];

interface Holder {
  readonly key: string;
  readonly claim: IndexedClaim;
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
    return this.holderFinder(partitionId)(key);
  }

  /** Like holder(), for many keys in a row while the table does not change. Neighbours share a page. */
  holderFinder(partitionId: number): (key: string) => IndexedClaim | undefined {
    let page: AppendPage | undefined;
    return (text) => {
      const key = bytesOf(text);
      let claim = page?.find(key);
      if (claim === undefined) {
        page = this.#pageOf(partitionId, key);
        claim = page?.find(key);
      }
      return claim && claimOf(claim);
    };
  }

  /** Lists up to `limit` keys above `after` with their claims, ascending. The empty string sorts first. */
  after(partitionId: number, after: string, limit: number): Holder[] {
    const found: Holder[] = [];
    const above = after === '' ? undefined : bytesOf(after);
    const first = above && this.#pageOf(partitionId, above);
    for (const page of this.#pages(partitionId, first?.at ?? pageKey(partitionId, above ?? KEY_LOWEST))) {
      for (const place of page.places()) {
        if (found.length === limit) return found;
        if (above === undefined || compareKey(place, above) > 0) found.push(holderOf(place));
      }
    }
    return found;
  }

  /** Finds the keys that these versions hold, by scanning the runs of the partition. */
  heldBy(partitionId: number, versions: readonly Version[]): Holder[] {
    if (versions.length === 0) return [];
    const counters = versions.map(({ counter }) => counter).sort((a, b) => a - b);
    const wanted = new Set(versions.map(formatVersion));
    const hasAny = (from: number, to: number) =>
      (counters[lowerBound(counters.length, (i) => (counters[i] as number) < from)] ?? to + 1) <= to;
    const found: Holder[] = [];
    for (const page of this.#pages(partitionId))
      found.push(
        ...Array.from(page.places(hasAny), holderOf).filter(({ claim }) =>
          wanted.has(formatVersion(claim.version)),
        ),
      );
    return found;
  }

  /** Yields the key count and highest key of each page of a partition, ascending. */
  *extents(partitionId: number): Generator<{ at: Buffer; keys: number; highest: Buffer }> {
    for (const page of this.#pages(partitionId)) yield { at: page.at, ...page.extent() };
  }

  /** Appends the keys of runs, which must ascend from above all stored keys. Fills the last page first. */
  append(writes: IndexWrites, partitionId: number, runs: readonly Run[]): void {
    if (runs.length === 0) return;
    const last = this.#pageOf(partitionId, KEY_HIGHEST);
    const writer = this.#writer(writes, partitionId, last?.at);
    if (last !== undefined) writer.resume(last);
    for (const { entry, from, to, isKeyRun } of runs) {
      for (let place = from; place < to; place++) {
        const keyAt = entry.appendKeyAt(place);
        writer.add(entry.view, keyAt, entry.identityAt(place), entry.bytes[keyAt - 1] as number);
        if (isKeyRun) place += writer.advance(to - place - 1);
      }
    }
    writer.end();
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
    const writer = this.#writer(writes, partitionId, page?.at);
    if (page !== undefined) writes.remove(this.#table, page.at);
    const old = (page?.places() ?? [])[Symbol.iterator]();
    let place = old.next().value;
    for (const [text, claim] of changes) {
      const key = bytesOf(text);
      for (; place !== undefined && compareKey(place, key) <= 0; place = old.next().value)
        if (compareKey(place, key) < 0) writer.addPlace(place);
      if (claim !== undefined) writer.addPlace(Buffer.concat([key, claimValue(claim)]));
    }
    for (; place !== undefined; place = old.next().value) writer.addPlace(place);
    writer.end();
  }

  /** The first page is stored at `firstAt` if given. Other pages are stored under their lowest key. */
  #writer(writes: IndexWrites, partitionId: number, firstAt: Buffer | undefined): AppendPageWriter {
    let at = firstAt;
    return new AppendPageWriter((page) => {
      writes.begin(page.length);
      writes.at += page.copy(writes.bytes, writes.at);
      writes.put(this.#table, at ?? appendLookup(partitionId, page, 0), writes.end());
      at = undefined;
    });
  }

  #pages(partitionId: number, start = pageKey(partitionId, KEY_LOWEST)): Iterable<AppendPage> {
    const range = { start, end: partitionIdKey(partitionId + 1) };
    return this.#table.getRange(range).map(({ key, value }) => new AppendPage(key, value));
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

function compareKey(place: Buffer, key: Buffer): number {
  return compareAppendKeys(place, 0, key, 0);
}

function holderOf(place: Buffer): Holder {
  return { key: textOf(place.subarray(0, APPEND_KEY_BYTES)), claim: claimOf(place.subarray(PLACE_CLAIM_AT)) };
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
