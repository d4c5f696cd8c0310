/** Lists the records on which two replicas differ, within the ranges where their Merkle trees differ. */
import {
  compareTags,
  compareVersions,
  formatVersion,
  LIMITS,
  type Listing,
  listingEntries,
  ORIGIN_HIGHEST,
  ORIGIN_LOWEST,
  type VersionRange,
} from '@mendlog/core';

export interface DifferingRecord {
  readonly version: string;
  /** The node that lacks the record. Absent if both have this version with different content (corruption). */
  readonly missingOn?: string;
}

interface ListedReplica {
  readonly node: string;
  readonly list: (range: VersionRange) => Promise<Listing>;
}

/** Returns at most `most` records, in version order. */
export async function differingRecords(
  ranges: readonly { readonly from: number; readonly to: number }[],
  [first, second]: readonly [ListedReplica, ListedReplica],
  most: number,
): Promise<DifferingRecord[]> {
  const found: DifferingRecord[] = [];
  for (const { from, to } of ranges) {
    const range = {
      from: { counter: from, origin: ORIGIN_LOWEST },
      to: { counter: to, origin: ORIGIN_HIGHEST },
      limit: LIMITS.batchRecordsMax,
    };
    const [here, there] = await Promise.all([first.list(range), second.list(range)]);
    for (const record of difference(here, there, range, [first.node, second.node])) {
      found.push(record);
      if (found.length === most) return found;
    }
  }
  return found;
}

function* difference(
  here: Listing,
  there: Listing,
  range: VersionRange,
  [first, second]: readonly [string, string],
): Generator<DifferingRecord> {
  const [ours, theirs] = [listingEntries(here, range), listingEntries(there, range)];
  // Nothing is known beyond the end of a truncated listing.
  const ends = [...(here.truncated ? ours.slice(-1) : []), ...(there.truncated ? theirs.slice(-1) : [])].map(
    ({ version }) => version,
  );
  for (let i = 0, j = 0; i < ours.length || j < theirs.length; ) {
    const [a, b] = [ours[i], theirs[j]];
    const order = a === undefined ? 1 : b === undefined ? -1 : compareVersions(a.version, b.version);
    const isSame = order === 0 && a !== undefined && b !== undefined && compareTags(a.tag, b.tag) === 0;
    const version = (order <= 0 ? a : b)?.version;
    if (version === undefined || ends.some((end) => compareVersions(version, end) > 0)) return;
    if (!isSame)
      yield {
        version: formatVersion(version),
        ...(order === 0 ? {} : { missingOn: order < 0 ? second : first }),
      };
    if (order <= 0) i++;
    if (order >= 0) j++;
  }
}
