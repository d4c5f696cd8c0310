/**
 * Builds the parts of heartbeats that spread membership epochs and node addresses. The node with the later epoch
 * includes that epoch's membership.
 */
import type { z } from 'zod';
import type { EpochRequest, EpochResponse } from '../protocol/membership-messages.ts';
import type { MembershipView } from './membership-view.ts';

interface Gossiper {
  readonly self: string;
  readonly view: MembershipView;
  readonly nodeIds: readonly string[];
  isAlive(nodeId: string): boolean;
}

type Request = z.infer<typeof EpochRequest>;

export function epochRequestFor(
  peers: Gossiper,
  peerEpoch: number | undefined,
  isListening: boolean,
): Request {
  const { self, view, nodeIds } = peers;
  const missing = nodeIds.filter((nodeId) => !peers.isAlive(nodeId));
  return {
    epoch: view.epoch,
    ...(peerEpoch !== view.epoch && { state: view.current }),
    ...(isListening && { url: view.advertisedBy(self) }),
    ...(missing.length > 0 && { missing }),
  };
}

export function epochResponseTo(peers: Gossiper, request: Request | undefined): EpochResponse {
  const { view } = peers;
  const { epoch, standing } = view;
  const reachable = request?.missing?.filter((nodeId) => peers.isAlive(nodeId)) ?? [];
  return {
    epoch,
    ...((request?.epoch ?? 0) < epoch && { state: view.current }),
    ...(reachable.length > 0 && {
      urls: Object.fromEntries(reachable.map((id) => [id, view.advertisedBy(id)])),
    }),
    ...(standing !== 'member' && { isOutside: true }),
  };
}

/**
 * Whether other nodes can connect to this URL. A wildcard address is unusable: a node that listens on all interfaces
 * does not know by which one it is reached.
 */
export function isUsableUrl(url: string): boolean {
  return URL.canParse(url) && !['0.0.0.0', '[::]'].includes(new URL(url).hostname);
}
