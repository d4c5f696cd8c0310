/** The calls that a client addresses to a certain node, passed on by any node or gateway that it can reach. */

import { LIMITS } from '@mendlog/core';
import type { TailEnd, TailItem } from '@mendlog/transport/tail';
import { z } from 'zod';
import { query, subscription } from '../../../protocol/binary-call.js';
import { NodeId, PageInput, PartitionId } from '../../../protocol/schemas.js';
import { batches } from '../batches/procedures.js';
import type { Partitions } from '../partitions/procedures.js';

export const relay = {
  /** The nodes that this process can reach now. `self` matches no node on a gateway. */
  nodes: query(z.object({}), { needs: 'token', route: 'local', scope: 'cluster', takesSlot: false }).returns<{
    readonly self: string;
    readonly nodes: readonly string[];
  }>(),

  /** `batches.tail` of a node. */
  tail: subscription(batches.tail.declared.input.extend({ node: NodeId }), {
    needs: 'read',
    route: 'local',
    scope: 'custom',
  }).returns<TailItem>(),

  /** `batches.tailEnd` of a node. */
  tailEnd: query(batches.tailEnd.declared.input.extend({ node: NodeId }), {
    needs: 'read',
    route: 'local',
    scope: 'partition',
    takesSlot: false,
  }).returns<TailEnd>(),

  /** The heads of partitions at a node, by default this one. Null where it is not a current replica. */
  heads: query(
    z.object({ node: NodeId.optional(), partitions: z.array(PartitionId).max(LIMITS.rangesMax) }),
    {
      needs: 'read',
      route: 'local',
      scope: 'custom',
      takesSlot: false,
    },
  ).returns<(number | null)[]>(),

  /** `partitions.list` of a node. */
  partitions: query(PageInput.extend({ node: NodeId }), {
    needs: 'token',
    route: 'local',
    scope: 'custom',
  }).returns<Partitions>(),
};
