/** Judges a request in flight by what its node reports of its peers, to one of which it may have forwarded the request. */
import type { NodeConnection } from '../connections/pick-and-pool-nodes.ts';

export interface Sent {
  readonly connection: NodeConnection;
  readonly sentMs: number;
}

/** How long a reported silence lasts until it is more than a pause. Detecting it has taken half a second. */
const LOST_MS = 1500;

/** Whether a peer has gone silent since the request was sent. The node forwards later requests to another. */
export function mayBeStuck({ connection, sentMs }: Sent): boolean {
  return (connection.silentPeerMs ?? Number.NEGATIVE_INFINITY) >= sentMs;
}

/** Whether a request may be stuck at a peer that has been silent for longer than a pause. */
export function mayBeLost(request: Sent, nowMs: number): boolean {
  const { isSuspected, silentPeerMs = nowMs } = request.connection;
  // The report of a node that is silent itself may be out of date.
  return mayBeStuck(request) && !isSuspected && nowMs >= silentPeerMs + LOST_MS;
}
