import { z } from 'zod';
import type { ClusterPause } from '../heartbeat-messages.ts';
import { HoldShape } from '../hold-messages.ts';
import { mutation } from '../peer-call.ts';
import { Counter } from '../schemas.ts';

export const jobCalls = {
  /**
   * Pauses or resumes all repair. Returns the node's resulting state, which may have a later revision than the request.
   */
  pauseRepair: mutation(z.object({ isPaused: z.boolean(), revision: Counter }), {
    inAnyEpoch: true,
  }).returns<ClusterPause>(),
  /**
   * Pauses or resumes one repair job. Rejects with NOT_FOUND unless the node runs the job, or can resume it for a node
   * that is down.
   */
  pauseJob: mutation(z.object({ jobId: z.string().max(100), isPaused: z.boolean() }), {
    inAnyEpoch: true,
  }).returns<void>(),
  /**
   * Suspends or releases the repair of one partition. Has no effect if the node knows a later hold on the partition.
   */
  holdPartition: mutation(HoldShape, { inAnyEpoch: true }).returns<void>(),
};
