/**
 * Merges the listings (versions and record hashes) of one range from R replicas into the result of a quorum read, and
 * finds the records that each replica lacks.
 *
 * A record is in the result if any queried replica holds it; with R + W > N that includes every acknowledged record. A
 * replica that omits a record lacks it, and gets it by read repair. Records at or below the highest trim watermark are
 * excluded, even if still stored somewhere. A truncated listing says nothing about records beyond its last version, so
 * the result ends where the first truncated listing ends, in the direction of the range.
 */
import { MendlogError, toMendlogError } from '../../errors/mendlog-error.ts';
import {
  compareTags,
  type Listing,
  type ListingEntry,
  listingEntries,
  type VersionRange,
} from '../../protocol/listing.ts';
import {
  compareVersions,
  formatVersion,
  laterVersion,
  ORIGIN_LOWEST,
  type Version,
  versionAfter,
  versionBefore,
} from '../../record/versions-and-ids.ts';

export interface RangeReadResponse {
  /** The resulting records, in range order. */
  readonly entries: readonly ListingEntry[];
  /** Where the rest of the range begins; undefined if the result covers all of it. */
  readonly next: Version | undefined;
  /** The highest trim watermark of the replicas. */
  readonly trimmedTo: number;
  /** Some replica holds records of the partition above the watermark, whether or not in this range. */
  readonly isKnown: boolean;
  /**
   * For each replica, the versions in the result that it lacks, or holds with other contents. Of two copies of one
   * version, the one with the higher hash wins.
   */
  readonly missing: ReadonlyMap<string, readonly Version[]>;
  /**
   * For each replica, the versions in `missing` that it may have superseded with a newer record of the key. This omits
   * the versions that it lists as corrupt, since it still holds those.
   */
  readonly doubted: ReadonlyMap<string, readonly Version[]>;
  /** The replicas that hold the winning copy of a resulting record. */
  holders(version: Version): readonly string[];
}

/** Merges the listings, given by replica. Throws MALFORMED, with `details.replica`, if one does not match the range. */
export function mergeListings(
  listings: ReadonlyMap<string, Listing>,
  range: VersionRange,
): RangeReadResponse {
  const perReplica = new Map<string, ListingEntry[]>();
  const inOrder = orderOf(range);
  let provenTo: Version | undefined;
  let trimmedTo = 0;
  let head = 0;
  for (const [replica, listing] of listings) {
    const entries = entriesOf(replica, listing, range);
    perReplica.set(replica, entries);
    trimmedTo = Math.max(trimmedTo, listing.trimmedTo);
    head = Math.max(head, listing.head);
    const last = entries.at(-1);
    if (
      listing.truncated &&
      last !== undefined &&
      (provenTo === undefined || inOrder(last.version, provenTo) < 0)
    ) {
      provenTo = last.version;
    }
  }

  const winners = new Map<string, ListingEntry>();
  for (const entries of perReplica.values()) {
    for (const entry of entries) {
      if (provenTo !== undefined && inOrder(entry.version, provenTo) > 0) break;
      // @mutation scan-trim-not-merged
      if (entry.version.counter <= trimmedTo) continue;
      const key = formatVersion(entry.version);
      const known = winners.get(key);
      if (known === undefined || compareTags(known.tag, entry.tag) < 0) winners.set(key, entry);
    }
  }
  const sorted = [...winners.values()].sort((a, b) => inOrder(a.version, b.version));
  const entries = sorted.slice(0, range.limit);
  const coveredTo = sorted.length > range.limit ? entries.at(-1)?.version : provenTo;

  const holdersOf = new Map<string, string[]>();
  for (const entry of entries) holdersOf.set(formatVersion(entry.version), []);
  for (const [replica, listed] of perReplica) {
    for (const entry of listed) {
      const key = formatVersion(entry.version);
      const winner = winners.get(key);
      if (winner !== undefined && compareTags(winner.tag, entry.tag) === 0) holdersOf.get(key)?.push(replica);
    }
  }
  const missing = new Map<string, Version[]>();
  for (const replica of perReplica.keys()) {
    const lacked = entries.filter((entry) => !holdersOf.get(formatVersion(entry.version))?.includes(replica));
    if (lacked.length > 0)
      missing.set(
        replica,
        lacked.map((entry) => entry.version),
      );
  }
  return {
    entries,
    next: coveredTo === undefined ? undefined : rangeBeyond(range, coveredTo, trimmedTo),
    trimmedTo,
    isKnown: head > trimmedTo,
    missing,
    doubted: new Map(
      Array.from(missing, ([replica, versions]) => [
        replica,
        withoutCorrupt(versions, perReplica.get(replica) ?? []),
      ]),
    ),
    holders: (version) => holdersOf.get(formatVersion(version)) ?? [],
  };
}

/**
 * Returns `versions` without those that the replica lists with a zero hash, which marks a record in a corrupt block.
 */
function withoutCorrupt(versions: readonly Version[], listed: readonly ListingEntry[]): Version[] {
  const corrupt = new Set(
    listed.filter(({ tag }) => tag.every((byte) => byte === 0)).map(({ version }) => formatVersion(version)),
  );
  return versions.filter((version) => !corrupt.has(formatVersion(version)));
}

function entriesOf(replica: string, listing: Listing, range: VersionRange): ListingEntry[] {
  try {
    return listingEntries(listing, range);
  } catch (cause) {
    const { code, message } = toMendlogError(cause);
    throw new MendlogError(code, `${replica}: ${message}`, { details: { replica }, cause });
  }
}

/** Returns a comparator that sorts versions in the range's direction. */
export function orderOf({
  descending,
}: Pick<VersionRange, 'descending'>): (a: Version, b: Version) => number {
  return descending === true ? (a, b) => compareVersions(b, a) : compareVersions;
}

/** Returns where a range resumes after `coveredTo`, skipping trimmed records, or undefined if nothing is left. */
export function rangeBeyond(
  { from, to, descending }: VersionRange,
  coveredTo: Version,
  trimmedTo: number,
): Version | undefined {
  const lowest = { counter: Math.min(trimmedTo + 1, Number.MAX_SAFE_INTEGER), origin: ORIGIN_LOWEST };
  if (descending === true) {
    // @mutation scan-next-skips-downward
    const before = versionBefore(coveredTo);
    if (before === undefined) return undefined;
    return compareVersions(before, laterVersion(from, lowest)) >= 0 ? before : undefined;
  }
  const after = versionAfter(coveredTo);
  if (after === undefined) return undefined;
  // @mutation scan-next-skips
  const next = laterVersion(after, lowest);
  return compareVersions(next, to) <= 0 ? next : undefined;
}
