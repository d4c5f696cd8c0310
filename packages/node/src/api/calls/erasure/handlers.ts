/** Handlers for erasing and wiping, on nodes and gateways. */
import { MendlogError } from '@mendlog/core';
import { eraseRecords, expectErasers } from '../../../logs/erasure/erase-records.js';
import { advanceWipe } from '../../../logs/erasure/wipe-cluster.js';
import { coordinatorOf } from '../../../peers/choose-coordinator.js';
import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.js';
import type { NodeTotals } from '../../../protocol/node-status.js';
import { forwardedFor, type RequestCaller } from '../../../protocol/request-caller.js';
import type { Replica } from '../../../replica/replica-lifecycle.js';
import type { Nodes } from '../cluster-nodes.js';
import type { erasure } from './procedures.js';

const FORWARD_TIMEOUT_MS = 120_000;

const optionsOf = (caller: RequestCaller) => ({ timeoutMs: FORWARD_TIMEOUT_MS, ...forwardedFor(caller) });

export function erasureOnNode(replica: Replica, totals: () => NodeTotals): Handlers<typeof erasure> {
  const { peers } = replica;
  return {
    erase(input, caller) {
      expectErasers(replica);
      const [node, request] = [
        coordinatorOf(replica, input.partitionId),
        { ...input, by: caller.identity.name },
      ];
      return node === peers.self
        ? eraseRecords(replica, request, caller)
        : peers.connectionTo(node).call.peer.erase.mutate(request, optionsOf(caller));
    },
    wipe: ({ cursor }, caller) => advanceWipe({ ...replica, totals }, cursor, caller),
  };
}

export function erasureOnGateway(nodes: Nodes): LocalHandlers<typeof erasure> {
  const { peers } = nodes;
  return {
    erase(input, caller) {
      // Refuse here if a node is known to be unable to erase. Otherwise the coordinator checks, since it may know the
      // features of a node that has been down since before this gateway started.
      if (peers.features.isLacking('hasErasers')) expectErasers({ peers });
      return nodes.forward(input.partitionId, ({ peer }) =>
        peer.erase.mutate({ ...input, by: caller.identity.name }, optionsOf(caller)),
      );
    },
    wipe(input, caller) {
      const node = peers.firstAlive(peers.nodeIds.filter((one) => peers.features.has(one, 'hasWipes')));
      if (node === undefined) throw new MendlogError('UNAVAILABLE', 'no node of this release can be reached');
      return nodes.callTo(node).erasure.wipe.mutate(input, optionsOf(caller));
    },
  };
}
