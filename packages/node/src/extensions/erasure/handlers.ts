/** Handlers for erasing and wiping, on nodes and gateways. */

import { MendlogError } from '@mendlog/core';
import { allowsPartition } from '@mendlog/core/cluster';
import { fullName } from '../../api/calls/authorization/tenant-names.ts';
import type { Nodes } from '../../api/calls/cluster-nodes.ts';
import { coordinatorOf } from '../../peers/coordinator-of-partition.ts';
import type { CallsOf, Handlers, LocalHandlers, TokenHandlers } from '../../protocol/handler-types.ts';
import { expectPartition, type Identity } from '../../protocol/identity.ts';
import { forwardedFor, type RequestCaller } from '../../protocol/request-caller.ts';
import { type ErasingParts, eraseRecords } from './erase-records.ts';
import type { erasureCalls } from './peer-calls.ts';
import type { erasure } from './procedures.ts';
import { type CopyParts, removeCopies } from './remove-copies.ts';
import { advanceWipe, type WipingParts } from './wipe-cluster.ts';

const FORWARD_TIMEOUT_MS = 120_000;

const optionsOf = (caller: RequestCaller) => ({ timeoutMs: FORWARD_TIMEOUT_MS, ...forwardedFor(caller) });

export function erasureOnNode(parts: ErasingParts & CopyParts & WipingParts): Handlers<typeof erasure> {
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
    copies: (input, caller) => removeCopies(parts, input, caller),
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
  const { grants, prefix } = identity;
  const permitted = <Input extends { readonly partitionId: string }>(input: Input, changes = true): Input => {
    if (changes) expectPartition(identity, 'administer', input.partitionId);
    expectPartition(identity, 'read', input.partitionId);
    return { ...input, partitionId: fullName(identity, input.partitionId) };
  };
  const shown = (partition: string): string => {
    const name = partition.slice(prefix.length);
    if (partition.startsWith(prefix) && allowsPartition(grants, 'read', name)) return name;
    throw new MendlogError(
      'FORBIDDEN',
      'a copy of these records is in a partition that this token may not read: erase them with one that may read all',
    );
  };
  return {
    erase: (input, caller) => handlers.erase(permitted(input), caller),
    async copies(input, caller) {
      // A pattern also covers partitions that the token may only read, and in which nothing is to be erased.
      const sources = input.sources.map((source) => permitted(source, source.versions.length > 0));
      const { keys, partitions, isComplete } = await handlers.copies({ ...input, sources }, caller);
      return {
        keys: keys.map(({ partitionId, key }) => ({ partitionId: shown(partitionId), key })),
        partitions: partitions.map(shown),
        isComplete,
      };
    },
  };
}
