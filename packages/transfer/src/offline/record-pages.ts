/**
 * Reads all records of a partition in bounded pages, using only the storage port. Records that are listed but
 * cannot be read are counted as corrupt.
 */
import {
  compareVersions,
  type EngineStore,
  frameVersion,
  type ListingEntry,
  listingEntries,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type Version,
  versionAfter,
} from '@mendlog/core';

/** A page ends at this many listed records, or this many frame bytes. */
const PAGE_RECORDS = 1024;
const PAGE_BYTES = 4 * 1024 * 1024;

export interface RecordPage {
  /** The intact records, in ascending version order. */
  readonly frames: readonly Uint8Array[];
  /** The number of corrupt records in the page's range. */
  readonly damaged: number;
}

/**
 * Yields a partition's records page by page. Each page is a snapshot. A write between two pages appears in a later page
 * or not at all.
 */
export function* recordPages(store: EngineStore, partition: string): Generator<RecordPage> {
  let from: Version | undefined = VERSION_LOWEST;
  while (from !== undefined) {
    const range = { from, to: VERSION_HIGHEST, limit: PAGE_RECORDS };
    const listing = store.list(partition, range);
    const listed = listingEntries(listing, range);
    const { frames, passed } = framesOf(store, partition, listed);
    if (passed > 0) yield { frames, damaged: passed - frames.length };
    const last: Version | undefined = listed[passed - 1]?.version;
    const isAll = passed === listed.length && !listing.truncated;
    from = isAll || last === undefined ? undefined : versionAfter(last);
  }
}

/** Reads a prefix of the listed records. `passed` is its length, including corrupt records. */
function framesOf(
  store: EngineStore,
  partition: string,
  listed: readonly ListingEntry[],
): { frames: Uint8Array[]; passed: number } {
  const versions = listed.map(({ version }) => version);
  const frames = store.readVersions(partition, versions, PAGE_BYTES);
  const last = frames.at(-1);
  if (last !== undefined) {
    // The page may have hit its size limit after the last frame.
    const at = versions.findIndex((version) => compareVersions(version, frameVersion(last)) === 0);
    return { frames, passed: at + 1 };
  }
  // Every record that fits in a page is corrupt: read one at a time until one is intact.
  for (const [i, version] of versions.entries()) {
    const alone = store.readVersions(partition, [version], PAGE_BYTES);
    if (alone.length > 0) return { frames: alone, passed: i + 1 };
  }
  return { frames: [], passed: versions.length };
}
