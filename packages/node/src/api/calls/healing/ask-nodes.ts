/** Requests healing history data from all nodes, and lists the nodes that do not respond in time. */

import type { PeerCalls, Peers } from '../../../peers/peer-heartbeats.ts';
import { noneReached } from '../cluster-nodes.ts';
import type { HealingHistory } from './history-shapes.ts';

export type Missing = HealingHistory['missing'];

export const DEADLINE = { timeoutMs: 2000 };

/**
 * Sends a request to every node, and returns the responses by node and the nodes that gave none. `own` is this node's
 * response, or undefined on a gateway. Rejects with UNAVAILABLE if no node responds.
 */
export async function askNodes<Response>(
  peers: Peers,
  own: Response | undefined,
  request: (peer: PeerCalls['peer']) => Promise<Response>,
): Promise<{ responses: Map<string, Response>; missing: Missing }> {
  const responses = new Map<string, Response>(own === undefined ? [] : [[peers.self, own]]);
  const ask = async (node: string): Promise<Missing> => {
    if (!peers.isAlive(node)) return [{ node, reason: 'down' }];
    try {
      responses.set(node, await request(peers.connectionTo(node).call.peer));
      return [];
    } catch {
      return [{ node, reason: 'no response' }];
    }
  };
  const missing = (await Promise.all(peers.nodeIds.filter((node) => !responses.has(node)).map(ask))).flat();
  if (responses.size > 0) return { responses, missing };
  throw noneReached(peers);
}
