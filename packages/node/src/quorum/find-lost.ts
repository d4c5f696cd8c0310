/** Determines whether a scan failed at records that no replica can read, so that a backup can continue after them. */
import {
  compareVersions,
  formatVersion,
  LIMITS,
  type Listing,
  MendlogError,
  type Placeholder,
  readFrame,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import { framesOf, majorityOf, mergeListings } from '@mendlog/core/quorum';
import type { CommonParts } from '../peers/common-parts.ts';

interface LostParts extends CommonParts<'store' | 'peers' | 'placement'> {
  readonly recovery: { isInSyncOn(partition: string, nodeId: string): boolean };
}

export interface LostRun {
  /** The versions of the lost records, in ascending order. */
  readonly versions: readonly Version[];
  /** The keys of the puts and deletes among them. */
  readonly keys: readonly string[];
  /**
   * Whether every replica has responded and holds these records, outside a membership change. Otherwise another node
   * may have an intact copy, a newer value of a key, or a later attempt of an append.
   */
  readonly isCertain?: boolean | undefined;
}

/**
 * Returns the consecutive records at the start of the range of which no live replica has an intact copy. Rejects with
 * UNAVAILABLE unless a majority of the replicas is up and in sync.
 */
export async function findLost(
  parts: LostParts,
  partition: string,
  { from, to }: VersionRange,
): Promise<LostRun> {
  const { store, peers, placement, recovery } = parts;
  const replicas = placement.replicaSet(partition);
  const live = replicas.filter((node) => peers.isAlive(node) && recovery.isInSyncOn(partition, node));
  if (live.length < majorityOf(replicas))
    throw new MendlogError('UNAVAILABLE', `too few replicas of ${partition} are up`);
  const peerOf = (node: string) => (node === peers.self ? undefined : peers.connectionTo(node).call.peer);
  const range = { from, to, limit: LIMITS.rangesMax };
  const listings = new Map<string, Listing>();
  for (const node of live) {
    const response = await peerOf(node)?.list.query({ ranges: [{ partition, range }] });
    listings.set(node, response?.listings[0] ?? store.list(partition, range));
  }
  const merged = mergeListings(listings, range);
  let versions = merged.entries.map(({ version }) => version);
  const placeholders: Placeholder[] = [];
  for (const node of live) {
    const own = { partition, versions: versions.filter((version) => merged.holders(version).includes(node)) };
    if (own.versions.length === 0) continue;
    const { unread } = (await peerOf(node)?.frames.query(own)) ?? framesOf(store, partition, own.versions);
    const corrupt = new Set(unread.map(formatVersion));
    const end = own.versions.find((version) => !corrupt.has(formatVersion(version)));
    versions = versions.filter((version) => end === undefined || compareVersions(version, end) < 0);
    if (unread.length === 0) continue;
    const response = await peerOf(node)?.placeholders.query({ partition, versions: [...unread] });
    placeholders.push(...(response?.placeholders ?? store.integrity.placeholders(partition, unread)));
  }
  const keys = new Map(
    placeholders
      .map(({ frame }) => readFrame(frame))
      .map(({ version, key }) => [formatVersion(version), key]),
  );
  const isCertain =
    peers.view.current.move === undefined &&
    versions.every((version) => merged.holders(version).length === replicas.length);
  return { versions, isCertain, keys: versions.flatMap((version) => keys.get(formatVersion(version)) ?? []) };
}
