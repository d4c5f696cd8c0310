/**
 * A gap is the records of a range that one replica holds and another lacks. Writes, overwrites and trims in flight open
 * gaps too, but those close, so a record counts as missing only if it is in a gap in each of several comparisons.
 */
import type { IndexRange } from '../../digest/layout.ts';
import { LISTING_ENTRY_BYTES, type Listing } from '../../protocol/listing.ts';
import { readCounter, readVersion, type Version } from '../../record/versions-and-ids.ts';

export interface Gap {
  readonly heldBy: string;
  readonly missingOn: string;
  /** The version and hash of each record in the gap, as packed listing entries in ascending order. Never empty. */
  readonly entries: Uint8Array;
}

export type CompleteListing = Pick<Listing, 'entries' | 'trimmedTo'>;

/**
 * Returns the gaps between every two nodes, given each node's listing of the same range. Records that any of the nodes
 * has trimmed are left out.
 */
export function gapsBetween(listings: ReadonlyMap<string, CompleteListing>): Gap[] {
  const trimmedTo = Math.max(...[...listings.values()].map((listing) => listing.trimmedTo));
  const gaps: Gap[] = [];
  for (const [heldBy, held] of listings)
    for (const [missingOn, other] of listings)
      if (held !== other)
        gaps.push({ heldBy, missingOn, entries: without(above(held.entries, trimmedTo), other.entries) });
  return gaps.filter(({ entries }) => entries.length > 0);
}

/** The parts of earlier gaps that are still open. */
export function remainingGaps(earlier: readonly Gap[], now: readonly Gap[]): Gap[] {
  return now.flatMap((gap) => {
    const same = earlier.find(
      ({ heldBy, missingOn }) => heldBy === gap.heldBy && missingOn === gap.missingOn,
    );
    const entries = same && without(same.entries, without(same.entries, gap.entries));
    return entries?.length ? { ...gap, entries } : [];
  });
}

/** The number of distinct records in gaps of one range. */
export function recordsInGaps(gaps: readonly Gap[]): number {
  const distinct: Uint8Array[] = [];
  for (const { entries } of gaps) distinct.push(distinct.reduce(without, entries));
  return distinct.reduce((sum, { length }) => sum + length, 0) / LISTING_ENTRY_BYTES;
}

export function countersOfGaps(gaps: readonly Gap[]): IndexRange {
  const views = gaps.map(({ entries }) => viewOf(entries));
  return {
    from: Math.min(...views.map((view) => readCounter(view, 0))),
    to: Math.max(...views.map((view) => readCounter(view, view.byteLength - LISTING_ENTRY_BYTES))),
  };
}

export function versionsInGap({ entries }: Gap, limit = Number.POSITIVE_INFINITY): Version[] {
  const view = viewOf(entries);
  const length = Math.min(limit, entries.length / LISTING_ENTRY_BYTES);
  return Array.from({ length }, (_, i) => readVersion(view, i * LISTING_ENTRY_BYTES));
}

/** Filters a gap's records. Returns the smaller gap in an array, or an empty array if no record is kept. */
export function partOfGap(gap: Gap, keeps: (version: Version) => boolean): Gap[] {
  const kept = versionsInGap(gap).flatMap((version, i) => (keeps(version) ? i * LISTING_ENTRY_BYTES : []));
  return kept.length === 0 ? [] : [{ ...gap, entries: entriesAt(gap.entries, kept) }];
}

function above(entries: Uint8Array, counter: number): Uint8Array {
  const view = viewOf(entries);
  let at = 0;
  while (at < entries.length && readCounter(view, at) <= counter) at += LISTING_ENTRY_BYTES;
  return entries.subarray(at);
}

function without(entries: Uint8Array, others: Uint8Array): Uint8Array {
  if (others.length === 0) return entries;
  const [ours, theirs] = [viewOf(entries), viewOf(others)];
  // Versions are big-endian, so entries ascend bytewise.
  const compare = (i: number, j: number): number => {
    let order = 0;
    for (let at = 0; order === 0 && at < LISTING_ENTRY_BYTES; at += 4)
      order = ours.getUint32(i + at) - theirs.getUint32(j + at);
    return order;
  };
  const kept: number[] = [];
  for (let i = 0, j = 0; i < entries.length;) {
    const order = j < others.length ? compare(i, j) : -1;
    if (order < 0) kept.push(i);
    if (order <= 0) i += LISTING_ENTRY_BYTES;
    if (order >= 0) j += LISTING_ENTRY_BYTES;
  }
  return entriesAt(entries, kept);
}

function entriesAt(entries: Uint8Array, offsets: readonly number[]): Uint8Array {
  const result = new Uint8Array(offsets.length * LISTING_ENTRY_BYTES);
  for (const [i, at] of offsets.entries())
    result.set(entries.subarray(at, at + LISTING_ENTRY_BYTES), i * LISTING_ENTRY_BYTES);
  return result;
}

function viewOf(entries: Uint8Array): DataView {
  return new DataView(entries.buffer, entries.byteOffset, entries.byteLength);
}
