/**
 * The stored and wire format of a hold: the suspension of a partition's repair after an operator paused or cancelled
 * one of its jobs.
 */
import { CANCEL_HOLD_MS, HOLD_STATES } from '@mendlog/core/repair';
import { z } from 'zod';
import { Counter, NodeId, PartitionId } from './schemas.ts';

export const HoldShape = z.object({
  partition: PartitionId,
  state: z.enum(HOLD_STATES),
  revision: Counter,
  jobId: z.string().max(100),
  node: NodeId,
  leftMs: z.number().min(0).max(CANCEL_HOLD_MS),
  life: z.object({ counter: Counter, floor: Counter, exists: z.boolean() }),
});
