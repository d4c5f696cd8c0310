/** Looks up which records a replica holds, from its index alone. */
import { joinedRanges } from '../../digest/layout.ts';
import type { Store } from '../../ports/store.ts';
import {
  type Listing,
  rangeBehind,
  rangeOfCounters,
  type VersionRange,
  versionsOfEntries,
} from '../../protocol/listing.ts';
import { formatVersion, type Version } from '../../record/versions-and-ids.ts';

/** Counters this close are looked up together, since a listing's overhead equals about twenty entries. */
const NEAR_COUNTERS = 16;

/** Yields listing entries that include all records with these counters. */
export function* entriesNear(
  store: Pick<Store, 'list'>,
  partition: string,
  counters: Iterable<number>,
): Generator<Uint8Array> {
  const sorted = [...new Set(counters)].sort((a, b) => a - b);
  for (const near of joinedRanges(sorted, (from) => ({ from, to: from + NEAR_COUNTERS }))) {
    const to = Math.min(near.to, Number.MAX_SAFE_INTEGER);
    let range: VersionRange | undefined = rangeOfCounters({ from: near.from, to });
    while (range !== undefined) {
      const listing: Listing = store.list(partition, range);
      yield listing.entries;
      range = rangeBehind(range, listing);
    }
  }
}

/** The versions that the replica does not hold, in their order. */
export function missingVersions(
  store: Pick<Store, 'list'>,
  partition: string,
  versions: readonly Version[],
): readonly Version[] {
  const entries = entriesNear(
    store,
    partition,
    versions.map(({ counter }) => counter),
  );
  const held = new Set(versionsOfEntries([...entries]).map(formatVersion));
  return held.size === 0 ? versions : versions.filter((version) => !held.has(formatVersion(version)));
}
