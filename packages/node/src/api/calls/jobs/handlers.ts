/** Handlers for anti-entropy calls. */

import type { Handlers, LocalHandlers } from '../../../protocol/handler-types.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import type { Nodes } from '../cluster-nodes.ts';
import { jobsPage } from './job-pages.ts';
import type { antiEntropy as declared, jobs } from './procedures.ts';

export function jobsOnNode({ antiEntropy, repairPause, verifier }: Replica): Handlers<typeof declared> {
  const setPaused = (paused: boolean): { paused: boolean } => {
    repairPause.setHere(paused);
    return { paused };
  };
  return {
    jobs: (query) => jobsPage(antiEntropy.list(), query),
    trigger: async ({ partitionId, ...options }, caller) => ({
      jobIds: await antiEntropy.trigger(partitionId ?? (await verifier.partitions(caller)), options),
    }),
    preview: ({ partitionId }, caller) => verifier.preview(partitionId, caller),
    async cancel({ jobId }) {
      await antiEntropy.control.cancel(jobId);
      return { cancelled: jobId };
    },
    pause: () => setPaused(true),
    resume: () => setPaused(false),
  };
}

export function jobsOnGateway(nodes: Nodes, all: Handlers<typeof jobs>): LocalHandlers<typeof declared> {
  return {
    jobs: all.list,

    async trigger(input) {
      if (input.partitionId !== undefined)
        return await nodes.forward(input.partitionId, (call) => call.antiEntropy.trigger.mutate(input));
      const { responses } = await nodes.callAll((call) => call.antiEntropy.trigger.mutate(input));
      return { jobIds: responses.flatMap(({ jobIds }) => jobIds) };
    },

    async preview(input) {
      const asked = await nodes.callAll((call) => call.antiEntropy.preview.query(input));
      const down = new Set([asked, ...asked.responses].flatMap(({ unreachable = [] }) => unreachable));
      const pairs = asked.responses.flatMap(({ pairs }) => pairs);
      return { pairs, ...(down.size > 0 && { unreachable: [...down].sort() }) };
    },

    cancel: all.cancel,
    pause: async (_, caller) => ({ paused: (await all.pause({}, caller)).paused }),
    resume: async (_, caller) => ({ paused: (await all.resume({}, caller)).paused }),
  };
}
