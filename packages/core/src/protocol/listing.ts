/**
 * A listing identifies a replica's records in a range by version and hash (`tag`), without values.
 *
 *   per record 32 bytes: version (16, big-endian) | tag (16); in range order
 *
 * Quorum reads, read repair and anti-entropy all compare listings to find exactly what a replica lacks. A
 * listing that reaches its limit is marked as truncated and proves nothing beyond its last version. It
 * includes the trim watermark, because records at or below that were discarded rather than missed.
 */

import { LIMITS } from '../common/limits.ts';
import { type DigestKernel, ROW_BYTES, TAG_BYTES } from '../digest/kernel.ts';
import type { IndexRange } from '../digest/layout.ts';
import { MendlogError } from '../errors/mendlog-error.ts';
import {
  compareVersions,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  readVersion,
  VERSION_BYTES,
  type Version,
  versionAfter,
  writeVersion,
} from '../record/versions-and-ids.ts';
import { packItems } from './packed.ts';

export const LISTING_ENTRY_BYTES = VERSION_BYTES + TAG_BYTES;

/** An inclusive range of one partition's versions, limited to `limit` records. */
export interface VersionRange {
  readonly from: Version;
  readonly to: Version;
  readonly limit: number;
  /** If true, the range runs from `to` down to `from`. */
  readonly descending?: boolean | undefined;
}

export interface Listing {
  /** Concatenated entries. */
  readonly entries: Uint8Array;
  /** More records of the range follow the last entry. */
  readonly truncated: boolean;
  /** The trim watermark: records at or below this counter are neither held nor accepted. */
  readonly trimmedTo: number;
  /** The highest counter stored or trimmed to. If it is above the trim watermarks of all replicas, records exist. */
  readonly head: number;
}

export interface ListingEntry {
  readonly version: Version;
  readonly tag: Uint8Array;
}

/** All versions in an inclusive counter range, with the maximum listing limit. */
export function rangeOfCounters({ from, to }: IndexRange): VersionRange {
  return {
    from: { counter: from, origin: ORIGIN_LOWEST },
    to: { counter: to, origin: ORIGIN_HIGHEST },
    limit: LIMITS.batchRecordsMax,
  };
}

/** Encodes entries for a listing. */
export function packListingEntries(entries: readonly ListingEntry[]): Uint8Array {
  const packed = new Uint8Array(entries.length * LISTING_ENTRY_BYTES);
  const view = new DataView(packed.buffer);
  for (const [i, { version, tag }] of entries.entries()) {
    writeVersion(view, i * LISTING_ENTRY_BYTES, version);
    packed.set(tag, i * LISTING_ENTRY_BYTES + VERSION_BYTES);
  }
  return packed;
}

/** The concatenated record hashes of the entries. */
export function tagsOfEntries(entries: Uint8Array): Uint8Array {
  const records = entries.length / LISTING_ENTRY_BYTES;
  const tags = new Uint8Array(records * TAG_BYTES);
  const [from, to] = [new DataView(entries.buffer, entries.byteOffset), new DataView(tags.buffer)];
  // Creating a view per hash would cost more than copying its bytes.
  for (let i = 0; i < records; i++)
    for (let byte = 0; byte < TAG_BYTES; byte += 4)
      to.setInt32(i * TAG_BYTES + byte, from.getInt32(i * LISTING_ENTRY_BYTES + VERSION_BYTES + byte));
  return tags;
}

/** The digest row of the entries. */
export function rowOfEntries(kernel: DigestKernel, entries: Uint8Array): Uint8Array {
  return rowsOfEntries(kernel, [entries]);
}

/** One digest row per listing, concatenated. */
export function rowsOfEntries(kernel: DigestKernel, listed: readonly Uint8Array[]): Uint8Array {
  const { bytes, ends } = packItems('', listed);
  const rowOf = new Uint32Array(bytes.length / LISTING_ENTRY_BYTES);
  for (let row = 0, i = 0; row < ends.length; row++)
    while (i * LISTING_ENTRY_BYTES < (ends[row] as number)) rowOf[i++] = row;
  const rows = new Uint8Array(listed.length * ROW_BYTES);
  kernel.addTags(rows, rowOf, tagsOfEntries(bytes), 1);
  return rows;
}

/** The versions in the entries of many listings, in their order. */
export function versionsOfEntries(listed: readonly Uint8Array[]): Version[] {
  const view = new DataView(packItems('', listed).bytes.buffer);
  const versions: Version[] = [];
  for (let at = 0; at < view.byteLength; at += LISTING_ENTRY_BYTES) versions.push(readVersion(view, at));
  return versions;
}

/** The rest of an ascending range after a local listing; undefined if the listing was complete. */
export function rangeBehind(
  range: VersionRange,
  { entries, truncated }: Pick<Listing, 'entries' | 'truncated'>,
): VersionRange | undefined {
  if (!truncated) return undefined;
  const view = new DataView(entries.buffer, entries.byteOffset, entries.byteLength);
  const from = versionAfter(readVersion(view, entries.length - LISTING_ENTRY_BYTES));
  return from && { ...range, from };
}

/**
 * Decodes the listing returned for `range`. Throws MALFORMED if entries are incomplete, out of order,
 * repeated, too many or out of range: entries beyond the request would wrongly appear to be missing from the
 * other replicas.
 */
export function listingEntries(listing: Listing, range: VersionRange): ListingEntry[] {
  const { entries } = listing;
  if (entries.length % LISTING_ENTRY_BYTES !== 0)
    throw new MendlogError('MALFORMED', 'a listing ends inside an entry');
  const view = new DataView(entries.buffer, entries.byteOffset, entries.byteLength);
  const direction = range.descending === true ? -1 : 1;
  const result: ListingEntry[] = [];
  let previous: Version | undefined;
  for (let at = 0; at < entries.length; at += LISTING_ENTRY_BYTES) {
    const version = readVersion(view, at);
    if (previous !== undefined && compareVersions(previous, version) * direction >= 0) {
      throw new MendlogError('MALFORMED', 'a listing is not in the order of its range');
    }
    if (compareVersions(version, range.from) < 0 || compareVersions(version, range.to) > 0) {
      throw new MendlogError('MALFORMED', 'a listing holds a record outside the requested range');
    }
    if (result.length >= range.limit) {
      throw new MendlogError('MALFORMED', `a listing holds more than the ${range.limit} records requested`);
    }
    previous = version;
    result.push({ version, tag: entries.subarray(at + VERSION_BYTES, at + LISTING_ENTRY_BYTES) });
  }
  if (listing.truncated && previous === undefined) {
    throw new MendlogError('MALFORMED', 'a truncated listing must have at least one entry');
  }
  return result;
}

/** Compares record hashes bytewise: a deterministic tie-break if two records ever share a version. */
export function compareTags(a: Uint8Array, b: Uint8Array): number {
  for (let i = 0; i < TAG_BYTES; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return 0;
}
