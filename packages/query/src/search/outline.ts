/**
 * An outline is a replica's digest rows for part of a partition. Where the outlines of a read quorum agree,
 * each of those replicas holds every acknowledged record, so any one of them can filter for all.
 */

import {
  type IndexRange,
  isSameRow,
  keyRangeOf,
  rowSpan,
  type Store,
  unpackIndexedRows,
} from '@mendlog/core';
import type { CatalogEntry } from '@mendlog/core/cluster';

export interface OutlineRequest {
  readonly partition: string;
  readonly level: number;
  readonly range: IndexRange;
  readonly wantsEntry?: boolean | undefined;
  readonly wantsCleanedTo?: boolean | undefined;
}

export interface Outline {
  /** The digest rows, in packIndexedRows() format. */
  readonly rows: Uint8Array;
  readonly head: number;
  readonly trimmedTo: number;
  readonly purgedTo?: number | undefined;
  /** The counter up to which trimmed records have been removed from the digest rows. Set only on request. */
  readonly cleanedTo?: number | undefined;
  /** Set in an outline of spans if the replica has a put or a tombstone. */
  readonly hasKeys?: boolean | undefined;
  /** The partition's committed catalog entry, if a peer has requested it. */
  readonly entry?: CatalogEntry | undefined;
}

export interface OutlineRow {
  readonly index: number;
  /** The counters of the row that are not trimmed. */
  readonly counters: IndexRange;
  /**
   * The digest on which the replicas agree. Undefined if they differ, or if the row may still include trimmed records.
   */
  readonly digest: Uint8Array | undefined;
}

const ANY_KEY = keyRangeOf({ prefix: '', limit: 1 });

export function outlineOf(
  store: Pick<Store, 'rows' | 'head' | 'trimmedTo' | 'purgedTo' | 'summary' | 'supports' | 'listKeys'>,
  { partition, level, range, wantsCleanedTo }: OutlineRequest,
): Outline {
  const rows = store.rows(partition, level, [range]);
  const trimmedTo = store.trimmedTo(partition);
  return {
    rows,
    head: store.head(partition),
    trimmedTo,
    purgedTo: store.purgedTo(partition),
    ...(level === 1 &&
      store.supports.listKeys &&
      store.listKeys(partition, ANY_KEY).length > 0 && { hasKeys: true }),
    ...(wantsCleanedTo && trimmedTo > 0 && { cleanedTo: store.summary(partition)?.cleanedTo }),
  };
}

/** Compares the replicas' outlines. Returns each row in which any replica holds untrimmed records. */
export function compareOutlines(outlines: readonly Outline[], level: number): OutlineRow[] {
  const trimmedTo = Math.max(...outlines.map((outline) => outline.trimmedTo));
  const replicas = outlines.map(({ rows }) => unpackIndexedRows(rows));
  const isClean = outlines.every(({ cleanedTo }) => cleanedTo === trimmedTo);
  const span = rowSpan(level);
  const compared: OutlineRow[] = [];
  for (const index of new Set(replicas.flatMap((rows) => [...rows.keys()]))) {
    const first = Math.max(1, index * span);
    const to = Math.min((index + 1) * span - 1, Number.MAX_SAFE_INTEGER);
    if (to <= trimmedTo) continue;
    const [digest, ...others] = replicas.map((rows) => rows.get(index));
    // @mutation search-not-confirmed
    const isAgreed = others.every((other) => isSameDigest(digest, other));
    const counters = { from: Math.max(first, trimmedTo + 1), to };
    // @mutation trimmed-row-not-compared
    compared.push({
      index,
      counters,
      digest: isAgreed && (first > trimmedTo || isClean) ? digest : undefined,
    });
  }
  return compared;
}

export function isSameDigest(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && isSameRow(a, b);
}
