/** Serves the peer calls that pause and resume repair. */
import type { Handlers } from '../../protocol/handler-types.js';
import type { jobCalls } from '../../protocol/peer-calls/job-calls.js';
import type { Replica } from '../replica-lifecycle.js';

export function jobHandlers({
  antiEntropy: { control, holds },
  repairPause,
}: Replica): Handlers<typeof jobCalls> {
  return {
    pauseRepair: (pause) => repairPause.adopt(pause),
    pauseJob: ({ jobId, isPaused }) => (isPaused ? control.pause(jobId) : control.resume(jobId)),
    holdPartition: (hold) => holds.adopt(hold),
  };
}
