/** Handlers that pass a client's call on to the node that it names, or serve it if that is this node. */

import type { Peers } from '../../../peers/peer-heartbeats.ts';
import type { Handlers } from '../../../protocol/handler-types.ts';
import { forwardedFor } from '../../../protocol/request-caller.ts';
import type { ReplicaHandlers } from '../handler-table.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import type { relay } from './procedures.ts';

/** `own` serves the calls that are addressed to this node, and is undefined on a gateway. */
export function relayHandlers(
  peers: Peers<ReplicaCalls>,
  own?: ReplicaHandlers['partitions'],
): Handlers<typeof relay> {
  return {
    nodes: () => ({ self: peers.self, nodes: peers.nodeIds.filter((id) => peers.isAlive(id)) }),
    partitions: ({ node, ...page }, caller) =>
      own !== undefined && node === peers.self
        ? own.list(page, caller)
        : peers.connectionTo(node).call.partitions.list.query(page, forwardedFor(caller)),
  };
}
