/**
 * Copies a partition from a peer by comparing listings (the version and hash of every record), page by page in version
 * order. This is slower than a session, but needs no equal watermarks, digests or intact records.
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
import { counterSpan, missingVersions, type ProgressReport } from '@mendlog/core/repair';
import type { PeerConnection } from '../../peers/peer-heartbeats.ts';
import type { HealingLink } from '../copying/healing-link.ts';
import { adoptTrim } from './adopt-trim.ts';
import type { CorruptionRepair } from './corruption-repair.ts';
import { framePage } from './frame-pages.ts';

export interface CopySource {
  readonly store: Store;
  readonly partition: string;
  readonly peer: PeerConnection;
  /** The peer's purge watermark. If it falls, the peer has lost its disk, and its listings prove nothing. */
  readonly purgedTo: number;
  readonly corruptRecords: Pick<CorruptionRepair, 'salvage'>;
  readonly link: HealingLink;
  /** Aborts the copy. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((more: ProgressReport) => void) | undefined;
}

/**
 * The most extra pages to list after the last. A record that is overwritten during the copy gets a higher version, so
 * its replacement may be beyond what was the last page.
 */
const EXTRA_PAGES_MAX = 4;

/**
 * Fetches the peer's records that this replica lacks, and returns how many were fetched. Calls `onAbsent` with the
 * local versions that the peer lacks, if they are at or below the peer's purge watermark.
 */
export async function copyByListing(
  source: CopySource,
  onAbsent?: (versions: readonly Version[]) => Promise<void>,
): Promise<number> {
  const { store, partition, purgedTo } = source;
  let fetched = 0;
  let extraPages = 0;
  for (let from: Version | undefined = VERSION_LOWEST; from !== undefined;) {
    source.link.intake.checkOpen();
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
    const { found, added } = await fetchVersions(source, wanted);
    fetched += added;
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
  const [summary, { listings }] = await Promise.all([
    peer.call.peer.root.query({ partition }),
    peer.call.peer.list.query({ ranges: [{ partition, range }] }, { lane: 'bulk' }),
  ]);
  const [listing] = listings;
  if (listing === undefined || summary.purgedTo < purgedTo)
    throw new MendlogError('UNAVAILABLE', `the source of ${partition} lost its store during the copy`);
  if (listing.trimmedTo > store.trimmedTo(partition))
    await adoptTrim(store, { partition, counter: listing.trimmedTo });
  return listing;
}

/** Fetches and stores the wanted records. Returns how many still existed (`found`), and how many were new (`added`). */
async function fetchVersions(
  source: CopySource,
  wanted: readonly Version[],
): Promise<{ found: number; added: number }> {
  const { store, partition, peer, link, purgedTo, corruptRecords, signal, onProgress } = source;
  onProgress?.({ missingAtLeast: { here: wanted.length, there: 0 } });
  const total = { found: 0, added: 0 };
  for (const rest = [...wanted]; rest.length > 0;) {
    const next = rest.splice(0, LIMITS.fillPageRecords);
    using _reservation = await link.intake.reserve(new Map([[partition, counterSpan(next)]]), signal);
    const versions = [...missingVersions(store, partition, next)];
    total.found += next.length - versions.length;
    if (versions.length === 0) continue;
    const { frames, unread, reached } = await link.pull(
      (bytesMax) => framePage(peer, { partition, versions, bytesMax }),
      (page) => bytesOf(page.frames),
    );
    rest.unshift(...versions.slice(reached));
    const { added, purged } = await link.intake.store([packItems(partition, frames)], {
      source: { purgedTo },
    });
    if (purged.some((refused) => refused.purgedTo > purgedTo))
      throw new MendlogError('UNAVAILABLE', `${partition} was purged further during the copy`);
    // @mutation corrupt-record-blocks-recovery
    if (unread.length > 0) await corruptRecords.salvage(source, unread);
    total.found += frames.length + unread.length;
    total.added += added + unread.length;
    onProgress?.({ recordsRepaired: added + unread.length, bytesReceived: bytesOf(frames) });
  }
  return total;
}

function bytesOf(frames: readonly Uint8Array[]): number {
  return frames.reduce((sum, { length }) => sum + length, 0);
}
