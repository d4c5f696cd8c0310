/** The calls that a client addresses to a certain node, passed on by any node or gateway that it can reach. */

import { LIMITS } from '@mendlog/core';
import type { TailEnd, TailItem } from '@mendlog/transport/tail';
import { z } from 'zod';
import { query, subscription } from '../../../protocol/binary-call.ts';
import { NodeId, PageInput, PartitionId } from '../../../protocol/schemas.ts';
import { batches } from '../batches/procedures.ts';
import type { Partitions } from '../partitions/procedures.ts';

export const relay = {
  /** Lists the nodes that this process can reach now. `self` is its own ID, which on a gateway is not a node's ID. */
  nodes: query(z.object({}), { needs: 'token', route: 'local', scope: 'cluster', takesSlot: false }).returns<{
    readonly self: string;
    readonly nodes: readonly string[];
  }>(),

  /** Relays `batches.tail` to the given node. */
  tail: subscription(batches.tail.declared.input.extend({ node: NodeId }), {
    needs: 'read',
    route: 'local',
    scope: 'custom',
  }).returns<TailItem>(),

  /** Relays `batches.tailEnd` to the given node. */
  tailEnd: query(batches.tailEnd.declared.input.extend({ node: NodeId }), {
    needs: 'read',
    route: 'local',
    scope: 'partition',
    takesSlot: false,
  }).returns<TailEnd>(),

  /**
   * Returns the head (highest counter) of each partition on a node, by default this one. A head is null unless the node
   * is an in-sync replica of the partition and in contact with a majority of its replicas.
   */
  heads: query(
    z.object({ node: NodeId.optional(), partitions: z.array(PartitionId).max(LIMITS.rangesMax) }),
    {
      needs: 'read',
      route: 'local',
      scope: 'custom',
      takesSlot: false,
    },
  ).returns<(number | null)[]>(),

  /** Relays `partitions.list` to the given node. */
  partitions: query(PageInput.extend({ node: NodeId }), {
    needs: 'token',
    route: 'local',
    scope: 'custom',
  }).returns<Partitions>(),
};
