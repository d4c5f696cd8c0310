import { z } from 'zod';
import type { ClusterPause } from '../heartbeat-messages.js';
import { HoldShape } from '../hold-messages.js';
import { mutation } from '../peer-call.js';
import { Counter, PartitionId } from '../schemas.js';

export const jobCalls = {
  /** Returns the state that the node has afterwards, which may be a later one. */
  pauseRepair: mutation(z.object({ isPaused: z.boolean(), revision: Counter }), {
    inAnyEpoch: true,
  }).returns<ClusterPause>(),
  /** Rejects with NOT_FOUND unless the node runs the job, or can resume it for a node that is down. */
  pauseJob: mutation(z.object({ jobId: z.string().max(100), isPaused: z.boolean() }), {
    inAnyEpoch: true,
  }).returns<void>(),
  /** Has no effect if the node knows a later hold on the partition. */
  holdPartition: mutation(HoldShape, { inAnyEpoch: true }).returns<void>(),
  /** Interrupts the copy that `purge` may have begun. */
  stopAdoption: mutation(z.object({ partition: PartitionId }), { inAnyEpoch: true }).returns<void>(),
};
