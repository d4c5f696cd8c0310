/** The peer calls to the owner of a serial partition. They need the feature `hasConditions`. */

import type { SerialOutcome } from '@mendlog/core/logs';
import { z } from 'zod';
import { ConditionalWritesInput } from '../../protocol/conditional-writes.js';
import { mutation, query } from '../../protocol/peer-call.js';
import { FORWARDED } from '../../protocol/peer-calls/shapes.js';
import { PartitionId } from '../../protocol/schemas.js';
import type { PeersWith } from '../../replica/extension-host.js';

export const conditionCalls = {
  /** Forwarded writes, for this node to execute as the owner of their partitions. */
  writeAll: mutation(ConditionalWritesInput, FORWARDED).returns<SerialOutcome[]>(),
  /** The partition's published head. With `empties`, its register then holds no values. */
  serialHead: query(z.object({ partition: PartitionId, empties: z.boolean() }), FORWARDED).returns<number>(),
};

export type ConditionPeers = PeersWith<typeof conditionCalls>;
