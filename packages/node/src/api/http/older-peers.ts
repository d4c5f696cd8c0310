/**
 * Refuses the peer calls of nodes and gateways before release 86f51dd, which then see this node as down.
 *
 * They are known by the protocol versions that they offer, but the connection itself cannot be refused. Old clients
 * present the same versions and secret. So does 86f51dd when it probes a node with one empty heartbeat, or announces
 * that it waits to be added.
 */

import { predatesLanes } from '@mendlog/transport/protocol';
import type { Log } from '../../common/log.js';
import { olderPeerError } from '../../protocol/features.js';
import type { CallRequest } from '../calls/call-pipeline.js';
import type { GuardedRequest } from './request-guard.js';

/**
 * Returns the check for each call on a connection that has the cluster secret, or undefined if it needs none. The check
 * throws BAD_CONFIG, and logs the first refusal.
 */
export function olderPeerCheck(
  { headers, socket }: GuardedRequest,
  log: Log,
): ((call: CallRequest) => void) | undefined {
  if (!predatesLanes(headers['sec-websocket-protocol'] ?? '')) return undefined;
  let hasProbed = false;
  let isLogged = false;
  return ({ path, input }) => {
    if (!path.startsWith('peer.') || path === 'peer.announce') return;
    const isProbe = !hasProbed && path === 'peer.heartbeat' && Object.keys(input ?? {}).length === 0;
    hasProbed = true;
    if (isProbe) return;
    const refusal = olderPeerError(`the node or gateway at ${socket.remoteAddress}`);
    if (!isLogged) log.warn(refusal.message);
    isLogged = true;
    throw refusal;
  };
}
