/**
 * Rendezvous hashing (Thaler and Ravishankar, "Using name-based mappings to increase hit
 * rates", 1998): every node scores every partition, and the partition's preference list is
 * the nodes by descending score, whose first N are its replicas. Adding or removing a node moves
 * only the partitions that it gains or loses.
 */
import { placedAs } from '../record/partition-name.ts';

export interface ZonedNode {
  readonly id: string;
  readonly zone?: string | undefined;
}

/** The replicas of a partition in order of preference. Equal scores are ordered by node id. */
export function preferenceList(
  partition: string,
  nodeIds: readonly string[],
  replicationFactor: number,
): { readonly primaries: readonly string[] } {
  const scored = nodeIds.map((nodeId) => ({ nodeId, score: score(partition, nodeId) }));
  scored.sort((a, b) => b.score - a.score || (a.nodeId < b.nodeId ? -1 : 1));
  return { primaries: scored.slice(0, replicationFactor).map(({ nodeId }) => nodeId) };
}

/**
 * Orders the members for a partition like preferenceList(), but takes one node from each zone before a second from any.
 * A node without a zone is a zone of its own. Every replica set is a prefix of this list.
 */
export function rankedMembers(partition: string, members: readonly ZonedNode[]): readonly string[] {
  const ids = members.map(({ id }) => id);
  return spreadOverZones(preferenceList(placedAs(partition), ids, ids.length).primaries, members);
}

/** Reorders node IDs so that each zone has one node before any has a second, and otherwise keeps their order. */
export function spreadOverZones(ids: readonly string[], members: readonly ZonedNode[]): string[] {
  const zones = new Map(members.map(({ id, zone }) => [id, zone]));
  const taken = new Map<string, number>();
  return ids
    .map((id) => {
      const zone = zones.get(id);
      const round = zone === undefined ? 0 : (taken.get(zone) ?? 0);
      if (zone !== undefined) taken.set(zone, round + 1);
      return { id, round };
    })
    .sort((a, b) => a.round - b.round)
    .map(({ id }) => id);
}

/** FNV-1a over both names, then MurmurHash3's finaliser, which spreads the last bytes. */
export function score(partition: string, nodeId: string): number {
  let hash = 0x811c9dc5;
  for (const name of [partition, '\0', nodeId]) {
    for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
