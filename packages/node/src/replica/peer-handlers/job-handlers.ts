/** Serves the peer calls that pause and resume repair. */
import type { Handlers } from '../../protocol/handler-types.ts';
import type { jobCalls } from '../../protocol/peer-calls/job-calls.ts';
import type { Replica } from '../replica-lifecycle.ts';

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
