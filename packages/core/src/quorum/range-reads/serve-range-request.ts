/** Serves range requests from a replica's store. */

import { LIMITS } from '../../common/limits.ts';
import { type DigestKernel, ROW_BYTES } from '../../digest/kernel.ts';
import type { Page, Store } from '../../ports/store.ts';
import {
  LISTING_ENTRY_BYTES,
  type Listing,
  rowsOfEntries,
  type VersionRange,
  versionsOfEntries,
} from '../../protocol/listing.ts';
import { frameVersion } from '../../record/record.ts';
import { compareVersions, formatVersion, type Version } from '../../record/versions-and-ids.ts';
import type {
  FramesResponse,
  RangeDigest,
  RangePage,
  RangeRequest,
  RangeResponse,
} from './range-messages.ts';

/** The maximum record bytes in a response, well below the message limit. One record may exceed it. */
export const PAGE_BYTES_MAX = LIMITS.messageBytesMax / 4;

/** Limits on the records that are sent along with a listing. */
const FIRST_FRAMES = { recordsMax: 256, bytesMax: 256 * 1024 };

export type RangeStore = Pick<Store, 'list' | 'readRange' | 'readVersions'>;

export function serveRangeRequest(
  store: RangeStore,
  kernel: DigestKernel,
  request: RangeRequest,
): RangeResponse {
  const { ask, partition } = request;
  switch (ask) {
    case 'pages':
      return { ask, pages: pagesOf(store, kernel, request) };
    case 'digests':
      return { ask, digests: digestsOf(store, kernel, request) };
    case 'listings': {
      const listings = request.ranges.map((range) => store.list(partition, range));
      return request.withFrames
        ? { ask, listings, frames: firstFramesOf(store, partition, listings[0]) }
        : { ask, listings };
    }
    case 'frames':
      return { ask, ...framesOf(store, partition, request.versions) };
  }
}

/**
 * Reads the first records of a listing, omitting corrupt ones. Call it synchronously after making the listing, before
 * any of them can be superseded.
 */
function firstFramesOf(store: RangeStore, partition: string, listing: Listing | undefined): Uint8Array[] {
  if (listing === undefined) return [];
  const first = listing.entries.subarray(0, FIRST_FRAMES.recordsMax * LISTING_ENTRY_BYTES);
  return store.readVersions(partition, versionsOfEntries([first]), FIRST_FRAMES.bytesMax);
}

/**
 * Returns the part of a range that a page covers completely: all of it, or up to the last record of a truncated page.
 */
export function provenRange(range: VersionRange, { frames, truncated }: Page): VersionRange {
  const last = frames.at(-1);
  // With this limit, any extra record shows up as truncation.
  const limit = Math.max(1, frames.length);
  if (!truncated || last === undefined) return { from: range.from, to: range.to, limit };
  const end = frameVersion(last);
  return range.descending === true
    ? { from: end, to: range.to, limit }
    : { from: range.from, to: end, limit };
}

interface Ranges {
  readonly partition: string;
  readonly ranges: readonly VersionRange[];
}

/** A page, with the listing of the part of the range that it covers. */
interface ListedPage extends Page {
  readonly listing: Listing;
}

export function pagesOf(store: RangeStore, kernel: DigestKernel, requested: Ranges): RangePage[] {
  const pages = pagesOfIds(store, requested) ?? pagesOneByOne(store, requested);
  const digests = digestsOfListings(
    kernel,
    pages.map(({ listing }) => listing),
  );
  return pages.map(({ frames, truncated }, i) => ({ frames, truncated, digest: digests[i] as RangeDigest }));
}

/**
 * Reads the pages of single-counter ranges (reads by ID) in one store call, up to the first record that is corrupt or
 * does not fit. Returns undefined for other ranges, or if no page results.
 */
function pagesOfIds(store: RangeStore, { partition, ranges }: Ranges): ListedPage[] | undefined {
  if (ranges.some(({ from, to }) => from.counter !== to.counter)) return undefined;
  const listings = ranges.map((range) => store.list(partition, range));
  const versions = versionsOfEntries(listings.map(({ entries }) => entries));
  if (versions.length > LIMITS.batchRecordsMax || listings.some(({ truncated }) => truncated))
    return undefined;
  const frames = store.readVersions(partition, versions, PAGE_BYTES_MAX);
  const isOther = (frame: Uint8Array, i: number) =>
    compareVersions(frameVersion(frame), versions[i] as Version) !== 0;
  const gapAt = frames.length < versions.length ? frames.findIndex(isOther) : -1;
  const pages: ListedPage[] = [];
  let start = 0;
  for (const listing of listings) {
    const end = start + listing.entries.length / LISTING_ENTRY_BYTES;
    if (end > (gapAt < 0 ? frames.length : gapAt)) break;
    pages.push({ frames: frames.slice(start, end), truncated: false, listing });
    start = end;
  }
  return pages.length > 0 ? pages : undefined;
}

function pagesOneByOne(store: RangeStore, { partition, ranges }: Ranges): ListedPage[] {
  const pages: ListedPage[] = [];
  let bytes = 0;
  let records = 0;
  for (const range of ranges) {
    if (bytes >= PAGE_BYTES_MAX || records >= LIMITS.batchRecordsMax) break;
    const limit = Math.min(range.limit, LIMITS.batchRecordsMax - records);
    const page = store.readRange(partition, { ...range, limit }, PAGE_BYTES_MAX - bytes);
    const { frames, truncated } = page;
    records += frames.length;
    pages.push({ frames, truncated, listing: store.list(partition, provenRange(range, page)) });
    for (const { length } of frames) bytes += length;
  }
  return pages;
}

function digestsOf(
  store: Pick<RangeStore, 'list'>,
  kernel: DigestKernel,
  { partition, ranges }: Ranges,
): RangeDigest[] {
  return digestsOfListings(
    kernel,
    ranges.map((range) => store.list(partition, range)),
  );
}

function digestsOfListings(kernel: DigestKernel, listings: readonly Listing[]): RangeDigest[] {
  const rows = rowsOfEntries(
    kernel,
    listings.map(({ entries }) => entries),
  );
  return listings.map(({ truncated, trimmedTo, head }, i) => ({
    row: rows.subarray(i * ROW_BYTES, (i + 1) * ROW_BYTES),
    truncated,
    trimmedTo,
    head,
  }));
}

/** Reads the records with these versions until `bytesMax` is reached. The last record may exceed it. */
export function framesOf(
  store: RangeStore,
  partition: string,
  versions: readonly Version[],
  bytesMax: number = PAGE_BYTES_MAX,
): FramesResponse {
  const found = new Map(
    store
      .readVersions(partition, versions, bytesMax)
      .map((frame) => [formatVersion(frameVersion(frame)), frame]),
  );
  const frames: Uint8Array[] = [];
  const unread: Version[] = [];
  let bytes = 0;
  for (const [i, version] of versions.entries()) {
    if (bytes >= bytesMax) return { frames, unread, reached: i };
    // Corrupt records may have used up the batch read's byte limit, so retry this one alone.
    const frame = found.get(formatVersion(version)) ?? store.readVersions(partition, [version], bytesMax)[0];
    if (frame !== undefined) {
      frames.push(frame);
      bytes += frame.length;
    } else if (store.list(partition, { from: version, to: version, limit: 1 }).entries.length > 0)
      unread.push(version);
  }
  return { frames, unread, reached: versions.length };
}
