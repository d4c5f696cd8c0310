/** The hold on a partition's repair, as it is stored and sent. */
import { CANCEL_HOLD_MS, HOLD_STATES } from '@mendlog/core/repair';
import { z } from 'zod';
import { Counter, NodeId, PartitionId } from './schemas.js';

export const HoldShape = z.object({
  partition: PartitionId,
  state: z.enum(HOLD_STATES),
  revision: Counter,
  jobId: z.string().max(100),
  node: NodeId,
  leftMs: z.number().min(0).max(CANCEL_HOLD_MS),
  life: z.object({ counter: Counter, floor: Counter, exists: z.boolean() }),
});
