/** Reads records from peers by version, in as many responses as they need. */
import {
  decodePacked,
  formatVersion,
  frameVersion,
  itemsOf,
  LIMITS,
  MendlogError,
  type Version,
} from '@mendlog/core';
import type { FramesResponse } from '@mendlog/core/quorum';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { PeerConnection } from '../../peers/peer-heartbeats.ts';
import type { Placement } from '../../peers/replica-set-cache.ts';

/**
 * Asks the partition's other replicas in turn for the records that none has sent yet, and passes each page to `take`.
 * A replica counts as unreached if its call or `take` fails.
 */
export async function fetchFromReplicas(
  { peers, placement }: CommonParts<'peers'> & { readonly placement: Pick<Placement, 'replicaSet'> },
  { partition, versions }: { readonly partition: string; readonly versions: readonly Version[] },
  take?: (frames: readonly Uint8Array[]) => Promise<unknown>,
): Promise<{ left: Version[]; unreached: string[] }> {
  const left = new Map(versions.map((version) => [formatVersion(version), version]));
  const unreached: string[] = [];
  for (const nodeId of placement.replicaSet(partition)) {
    if (nodeId === peers.self) continue;
    try {
      const peer = peers.connectionTo(nodeId);
      const wanted = [...left.values()];
      for (let at = 0; at < wanted.length;) {
        const request = { partition, versions: wanted.slice(at, at + LIMITS.fillPageRecords) };
        const { frames, reached } = await framePage(peer, request);
        await take?.(frames);
        for (const frame of frames) left.delete(formatVersion(frameVersion(frame)));
        at += reached;
      }
    } catch {
      unreached.push(nodeId);
    }
  }
  return { left: [...left.values()], unreached };
}

/**
 * Requests one page of records by version. The response covers at least the first version, or this throws MALFORMED.
 */
export async function framePage(
  peer: PeerConnection,
  request: { partition: string; versions: Version[]; bytesMax?: number },
): Promise<FramesResponse> {
  const { packed, unread, reached } = await peer.call.peer.frames.query(request, { lane: 'bulk' });
  if (!(reached >= 1)) throw new MendlogError('MALFORMED', 'a response covers none of the requested records');
  return { frames: decodePacked(packed).flatMap((group) => [...itemsOf(group)]), unread, reached };
}
