import { MendlogError } from '@mendlog/core';
import type { Handlers } from '../../../protocol/handler-types.js';
import { historyHandlers } from '../../../replica/peer-handlers/history-handlers.js';
import type { Replica } from '../../../replica/replica-lifecycle.js';
import { clusterHistory } from './gather-history.js';
import type { HealingLimit, healing } from './procedures.js';

export function healingOnNode(replica: Replica): Handlers<typeof healing> {
  const { runtime, peers, transfers } = replica;
  const { rate } = transfers.intake;
  const limit = (): HealingLimit => ({
    bytesPerSecondMax: rate.bytesPerSecondMax,
    source: typeof rate.override?.bytesPerSecondMax === 'number' ? 'override' : 'setting',
  });
  return {
    ...clusterHistory(replica, historyHandlers(replica)),
    limit,
    setLimit({ bytesPerSecondMax }) {
      if (bytesPerSecondMax && peers.features.isLacking('hasOffers'))
        throw new MendlogError(
          'UNAVAILABLE',
          'a node of an earlier release would ignore the rate limit: upgrade all nodes first',
        );
      rate.set(bytesPerSecondMax, runtime.wallMs());
      return limit();
    },
  };
}
