/** The calls that a client addresses to a certain node, passed on by any node or gateway that it can reach. */

import { z } from 'zod';
import { query } from '../../../protocol/binary-call.ts';
import { NodeId, PageInput } from '../../../protocol/schemas.ts';
import type { Partitions } from '../partitions/procedures.ts';

export const relay = {
  /** Lists the nodes that this process can reach now. Only the previous release calls it (previous-release.ts). */
  nodes: query(z.object({}), { needs: 'token', route: 'local', scope: 'cluster', takesSlot: false }).returns<{
    readonly self: string;
    readonly nodes: readonly string[];
  }>(),

  /** Relays `partitions.list` to the given node. */
  partitions: query(PageInput.extend({ node: NodeId }), {
    needs: 'token',
    route: 'local',
    scope: 'custom',
  }).returns<Partitions>(),
};
