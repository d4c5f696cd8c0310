import { MendlogError } from '@mendlog/core';
import type { Handlers } from '../../../protocol/handler-types.js';
import type { Replica } from '../../../replica/replica-lifecycle.js';
import type { HealingLimit, healing } from './procedures.js';

export function healingOnNode({ runtime, peers, transfers }: Replica): Handlers<typeof healing> {
  const { rate } = transfers.intake;
  const limit = (): HealingLimit => ({
    bytesPerSecondMax: rate.bytesPerSecondMax,
    source: typeof rate.override?.bytesPerSecondMax === 'number' ? 'override' : 'setting',
  });
  return {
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
