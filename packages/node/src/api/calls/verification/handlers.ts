/** Handlers for the replica verification (`proof`) calls. A gateway forwards them to a live node. */

import { LIMITS, MendlogError } from '@mendlog/core';
import { isInternalPartition } from '@mendlog/core/extensions';
import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.ts';
import { forwardedFor, type RequestCaller } from '../../../protocol/request-caller.ts';
import { treePair } from '../../../repair/merkle-view/tree-pair.ts';
import { verifyDeeply } from '../../../repair/verification/deep-verification.ts';
import { partitionFilter } from '../../../repair/verification/partition-filter.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import type { Nodes } from '../cluster-nodes.ts';
import { twoNodes } from '../merkle/handlers.ts';
import type { ReplicaCalls } from '../replica-calls.ts';
import type { proof } from './procedures.ts';
import { statusPage } from './status-page.ts';

const FORWARD_TIMEOUT_MS = 120_000;

export function verificationOnNode(replica: Replica<ReplicaCalls>): Handlers<typeof proof> {
  const { runtime, log, kernel, store, peers, placement, catalog, verifier, reportExchange } = replica;
  const replicasOf = (partition: string) => placement.oldReplicas(partition);
  const exists = (partition: string) => catalog.exists(partition);
  const bytesOn = async (node: string, partition: string): Promise<number> => {
    if (node === peers.self) return store.summary(partition)?.bytes ?? 0;
    // Read the size from the node's partition list, which needs no quorum, unlike `partitions.get`. The cursor sorts
    // just before the partition's name.
    const lastCode = partition.charCodeAt(partition.length - 1);
    const cursor = `${partition.slice(0, -1)}${String.fromCharCode(lastCode - 1)}~`.slice(
      0,
      LIMITS.partitionNameMax,
    );
    const [found] = (await peers.connectionTo(node).call.partitions.list.query({ cursor, limit: 1 }))
      .partitions;
    return found?.partitionId === partition ? found.bytes : 0;
  };
  return {
    verify({ deep, ...input }, caller) {
      if (deep === true) return verifyDeeply(replica, input, caller);
      if ((input.cursor ?? input.bytesPerSecondMax ?? input.waitMs) !== undefined)
        throw new MendlogError('BAD_REQUEST', 'cursor, bytesPerSecondMax and waitMs need deep');
      return verifier.verify({ ...input, includes: partitionFilter(input) }, caller);
    },

    async status({ partitionId, within, ...page }, caller) {
      if (page.order !== 'name' && page.cursor !== undefined)
        throw new MendlogError('BAD_REQUEST', 'a cursor needs the order "name"');
      const includes = partitionFilter({ within });
      const { proofs: all, unreachable } = await reportExchange.collect(partitionId, caller);
      const proofs = all.filter(({ partition }) => includes(partition) && !isInternalPartition(partition));
      if (partitionId !== undefined && proofs.length + unreachable.length === 0)
        throw new MendlogError('NOT_FOUND', `there is no partition ${partitionId}`);
      return statusPage({ proofs, unreachable, replicasOf }, page);
    },

    trees(input, caller) {
      const { from = 0, to = from } = input;
      if (from > to) throw new MendlogError('BAD_REQUEST', `from is ${from}, which is after to, ${to}`);
      const [node1, node2] = twoNodes(peers, input.node1, input.node2);
      const replicas = placement.replicaSet(input.partitionId);
      const other = [node1, node2].find((node) => !replicas.includes(node));
      if (other !== undefined)
        throw new MendlogError(
          'BAD_REQUEST',
          `${other} is not a replica: choose among ${replicas.join(', ')}`,
        );
      return treePair(
        { kernel, runtime, store, peers, log, exists, bytesOn },
        { ...input, node1, node2 },
        caller,
      );
    },
  };
}

export function verificationOnGateway(nodes: Nodes): LocalHandlers<typeof proof> {
  const { peers } = nodes;
  const calls = (): ReplicaCalls['proof'] => {
    const able = peers.nodeIds.filter((node) => peers.isAlive(node));
    const node = peers.fitness.coordinatorAmong(able);
    if (node === undefined) throw new MendlogError('UNAVAILABLE', 'no node can be reached');
    return nodes.callTo(node).proof;
  };
  const optionsOf = (caller: RequestCaller) => ({ timeoutMs: FORWARD_TIMEOUT_MS, ...forwardedFor(caller) });
  return {
    verify: (input, caller) => calls().verify.query(input, optionsOf(caller)),
    status: (input, caller) => calls().status.query(input, optionsOf(caller)),
    trees: (input, caller) => calls().trees.query(input, optionsOf(caller)),
  };
}
