/** Resolves a node from its ID, its address or a URL whose host is its ID. */
import { MendlogError } from '@mendlog/core';
import { addressOf } from '../../../common/peer-list.ts';
import type { Peers } from '../../../peers/peers.ts';

/**
 * Returns the ID of the node that `nodeUrl` names. A match by ID takes precedence over a match by address. Throws
 * NOT_FOUND.
 */
export function nodeIdOf(peers: Pick<Peers, 'nodeIds' | 'urlOf'>, nodeUrl: string): string {
  const url = urlFrom(nodeUrl);
  const hasSameAddress = (id: string) => {
    const other = urlFrom(peers.urlOf(id));
    return url !== undefined && other !== undefined && addressOf(other) === addressOf(url);
  };
  const found =
    peers.nodeIds.find((id) => id === nodeUrl || id.toLowerCase() === url?.hostname) ??
    peers.nodeIds.find(hasSameAddress);
  if (found !== undefined) return found;
  throw new MendlogError(
    'NOT_FOUND',
    `there is no node at ${nodeUrl}; the nodes are ${peers.nodeIds.join(', ')}`,
  );
}

/** Parses a URL whose scheme is optional. Returns undefined if it is invalid. */
function urlFrom(text: string): URL | undefined {
  const url = text.includes('://') ? text : `http://${text}`;
  return URL.canParse(url) ? new URL(url) : undefined;
}
