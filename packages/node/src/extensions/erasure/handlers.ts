/** Handlers for erasing and wiping, on nodes and gateways. */

import { MendlogError } from '@mendlog/core';
import { fullName } from '../../api/calls/authorization/tenant-names.ts';
import type { Nodes } from '../../api/calls/cluster-nodes.ts';
import { coordinatorOf } from '../../peers/choose-coordinator.ts';
import type { CallsOf, Handlers, LocalHandlers, TokenHandlers } from '../../protocol/handler-types.ts';
import { expectPartition, type Identity } from '../../protocol/identity.ts';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import { type ErasingParts, eraseRecords } from './erase-records.ts';
import type { erasureCalls } from './peer-calls.ts';
import type { erasure } from './procedures.ts';
import { advanceWipe, type WipingParts } from './wipe-cluster.ts';

const FORWARD_TIMEOUT_MS = 120_000;

const optionsOf = (caller: RequestCaller) => ({ timeoutMs: FORWARD_TIMEOUT_MS, ...forwardedFor(caller) });

export function erasureOnNode(parts: ErasingParts & WipingParts): Handlers<typeof erasure> {
  const { peers } = parts;
  return {
    erase(input, caller) {
      peers.erasers.expect(parts.store);
      const [node, request] = [
        coordinatorOf(parts, input.partitionId),
        { ...input, by: caller.identity.name },
      ];
      return node === peers.self
        ? eraseRecords(parts, request, caller)
        : peers.connectionTo(node).call.peer.erase.mutate(request, optionsOf(caller));
    },
    wipe: ({ cursor }, caller) => advanceWipe(parts, cursor, caller),
  };
}

export function erasureOnGateway(
  nodes: Nodes<CallsOf<{ erasure: typeof erasure; peer: typeof erasureCalls }>>,
): LocalHandlers<typeof erasure> {
  const { peers } = nodes;
  return {
    erase(input, caller) {
      return nodes.forward(input.partitionId, ({ peer }) =>
        peer.erase.mutate({ ...input, by: caller.identity.name }, optionsOf(caller)),
      );
    },
    wipe(input, caller) {
      const node = peers.firstAlive(peers.nodeIds);
      if (node === undefined) throw new MendlogError('UNAVAILABLE', 'no node can be reached');
      return nodes.callTo(node).erasure.wipe.mutate(input, optionsOf(caller));
    },
  };
}

/** Erasing needs `administer`, and also `read`, because its result names keys. */
export function authorizedErasure(
  identity: Identity,
  handlers: Handlers<typeof erasure>,
): TokenHandlers<typeof erasure> {
  return {
    erase(input, caller) {
      for (const operation of ['administer', 'read'] as const)
        expectPartition(identity, operation, input.partitionId);
      return handlers.erase({ ...input, partitionId: fullName(identity, input.partitionId) }, caller);
    },
  };
}
