import type { Handlers } from '../../../protocol/handler-types.ts';
import { historyHandlers } from '../../../replica/peer-handlers/history-handlers.ts';
import type { Replica } from '../../../replica/replica-lifecycle.ts';
import { clusterHistory } from './gather-history.ts';
import type { HealingLimit, healing } from './procedures.ts';

const SPREAD_TIMEOUT_MS = 2000;
const SPREAD_POLL_MS = 25;

export function healingOnNode(replica: Replica): Handlers<typeof healing> {
  const { runtime, copier } = replica;
  const { rate } = copier.intake;
  const limit = (): HealingLimit => ({
    bytesPerSecondMax: rate.bytesPerSecondMax,
    source: typeof rate.override?.bytesPerSecondMax === 'number' ? 'override' : 'setting',
  });
  return {
    ...clusterHistory(replica, historyHandlers(replica)),
    limit,
    async setLimit({ bytesPerSecondMax }) {
      rate.set(bytesPerSecondMax, runtime.wallMs());
      await untilOverrideSpread(replica);
      return limit();
    },
  };
}

/**
 * Waits briefly for the working peers to adopt this node's override of the healing rate limit. The override is held
 * only in memory, so a restart of this node loses it until a peer has it.
 */
async function untilOverrideSpread({ runtime, peers, copier }: Replica): Promise<void> {
  const revision = copier.intake.rate.override?.revision ?? 0;
  const deadlineMs = runtime.now() + SPREAD_TIMEOUT_MS;
  const others = peers.nodeIds.filter((id) => id !== peers.self);
  // A peer that fails here learns of the override from a later heartbeat.
  await Promise.allSettled(
    others.map(async (id) => {
      while (peers.canStore(id) && runtime.now() < deadlineMs) {
        const { peer } = peers.connectionTo(id).call;
        const { healingRate } = await peer.heartbeat.query({}, { timeoutMs: SPREAD_TIMEOUT_MS });
        if ((healingRate?.revision ?? 0) >= revision) return;
        await runtime.pause(SPREAD_POLL_MS);
      }
    }),
  );
}
