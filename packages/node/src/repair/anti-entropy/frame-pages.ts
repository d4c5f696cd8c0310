/** Reads records from a peer by version, in as many responses as they need. */
import { decodePacked, itemsOf, LIMITS, MendlogError, type Version } from '@mendlog/core';
import type { FramesResponse } from '@mendlog/core/quorum';
import type { PeerConnection } from '../../peers/peer-heartbeats.ts';

/**
 * Yields the peer's records with these versions, a page at a time. `unread` lists those that it holds but cannot read.
 */
export async function* framePages(
  peer: PeerConnection,
  partition: string,
  versions: readonly Version[],
): AsyncGenerator<Pick<FramesResponse, 'frames' | 'unread'>> {
  for (let at = 0; at < versions.length;) {
    const page = await framePage(peer, {
      partition,
      versions: versions.slice(at, at + LIMITS.fillPageRecords),
    });
    yield page;
    at += page.reached;
  }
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
