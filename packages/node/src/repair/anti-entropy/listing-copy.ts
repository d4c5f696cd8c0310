/**
 * Copies a partition from a peer by comparing listings, page by page in version order. It is slower than a
 * session, but needs no equal watermarks, digests or intact records.
 */
import {
  LIMITS,
  type Listing,
  MendlogError,
  packItems,
  rangeBehind,
  type Store,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type Version,
  type VersionRange,
  versionAfter,
} from '@mendlog/core';
import { mergeListings } from '@mendlog/core/quorum';
import type { PeerConnection } from '../../peers/peers.js';
import { adoptTrim } from './adopt-trim.js';
import type { CorruptionRepair } from './corruption-repair.js';
import { framePages } from './frame-pages.js';

export interface CopySource {
  readonly store: Store;
  readonly partition: string;
  readonly peer: PeerConnection;
  /** The peer's purge watermark. If it falls, the peer has lost its disk, and its listings prove nothing. */
  readonly purgedTo: number;
  readonly corruptRecords: Pick<CorruptionRepair, 'salvage'>;
  /** Called before each page; throws to stop. */
  readonly checkOpen: () => void;
}

/** A record that is replaced during the copy moves to the end. The copy follows it this many times. */
const EXTRA_PAGES_MAX = 4;

/**
 * Fetches the peer's records, and reports the versions at or below its purge watermark that it lacks.
 * Returns how many records were fetched.
 */
export async function copyByListing(
  source: CopySource,
  onAbsent?: (versions: readonly Version[]) => Promise<void>,
): Promise<number> {
  const { store, partition, purgedTo } = source;
  let fetched = 0;
  let extraPages = 0;
  for (let from: Version | undefined = VERSION_LOWEST; from !== undefined; ) {
    source.checkOpen();
    const range: VersionRange = { from, to: VERSION_HIGHEST, limit: LIMITS.batchRecordsMax };
    const remote = await remoteListing(source, range);
    const local = store.list(partition, range);
    if (remote.truncated === local.truncated && Buffer.compare(remote.entries, local.entries) === 0) {
      from = rangeBehind(range, remote)?.from;
      continue;
    }
    const { missing, next, entries } = mergeListings(
      new Map([
        ['local', local],
        ['remote', remote],
      ]),
      range,
    );
    const wanted = missing.get('local') ?? [];
    const found = await fetchVersions(source, wanted);
    fetched += found;
    const absent = (missing.get('remote') ?? []).filter(({ counter }) => counter <= purgedTo);
    if (absent.length > 0) await onAbsent?.(absent);
    const last = entries.at(-1)?.version;
    from =
      next ??
      (found < wanted.length && extraPages++ < EXTRA_PAGES_MAX ? last && versionAfter(last) : undefined);
  }
  return fetched;
}

async function remoteListing(
  { store, partition, peer, purgedTo }: CopySource,
  range: VersionRange,
): Promise<Listing> {
  // Sent together, so that the same process responds to both.
  const [
    summary,
    {
      listings: [listing],
    },
  ] = await Promise.all([
    peer.call.peer.root.query({ partition }),
    peer.call.peer.list.query({ ranges: [{ partition, range }] }),
  ]);
  if (listing === undefined || summary.purgedTo < purgedTo)
    throw new MendlogError('UNAVAILABLE', `the source of ${partition} lost its store during the copy`);
  if (listing.trimmedTo > store.trimmedTo(partition))
    await adoptTrim(store, { partition, counter: listing.trimmedTo });
  return listing;
}

/** Returns how many of the versions the peer still had. */
async function fetchVersions(source: CopySource, versions: readonly Version[]): Promise<number> {
  const { store, partition, peer, purgedTo, corruptRecords } = source;
  let found = 0;
  for await (const { frames, unread } of framePages(peer, partition, versions)) {
    const { purged } = await store.apply([packItems(partition, frames)], [], { purgedTo });
    if (purged.some((refused) => refused.purgedTo > purgedTo))
      throw new MendlogError('UNAVAILABLE', `${partition} was purged further during the copy`);
    // @mutation corrupt-record-blocks-recovery
    if (unread.length > 0) await corruptRecords.salvage(source, unread);
    found += frames.length + unread.length;
  }
  return found;
}
