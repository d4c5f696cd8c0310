/** Erasure: removes single appended records, and wipes removed values from all files. */

import type { Handlers } from '../../protocol/handler-types.ts';
import type { HostWith } from '../../replica/extension-host.ts';
import type { ConditionalWrites } from '../conditional-writes/conditional-writes.ts';
import type { Search } from '../search/start.ts';
import { eraseRecords, victimsHere } from './erase-records.ts';
import { erasureOnNode } from './handlers.ts';
import { LocalWipes } from './local-wipes.ts';
import type { erasureCalls } from './peer-calls.ts';
import type { erasure } from './procedures.ts';
import { type WipingParts, wipeStateOf } from './wipe-cluster.ts';

export function startErasure(
  host: HostWith<typeof erasureCalls>,
  conditions: Pick<ConditionalWrites, 'writeErasersHere' | 'emptyRegisters'>,
  { diskTrouble, forgetValues }: Pick<WipingParts, 'diskTrouble'> & Pick<Search, 'forgetValues'>,
): { readonly handlers: Handlers<typeof erasure>; readonly peerHandlers: Handlers<typeof erasureCalls> } {
  const { runtime, log, incarnation } = host.process;
  const { store, recovery, diskMonitor } = host.local;
  const { peers, placement, catalog } = host.cluster;
  const { survey, records } = host.quorum;
  const { antiEntropy, hints, verifier, recorder } = host.repair;
  const wipes = new LocalWipes({ self: peers.self, runtime, store, forgetValues });
  const shared = { runtime, store, peers, placement, catalog, conditions };
  const erasing = { ...shared, recovery, survey, recorder, records };
  const wiping = {
    ...shared,
    log,
    incarnation,
    verifier,
    antiEntropy,
    hints,
    diskMonitor,
    diskTrouble,
    wipes,
  };
  return {
    handlers: erasureOnNode(erasing, wiping),
    peerHandlers: {
      erase: (request, caller) => eraseRecords(erasing, request, caller),
      victims: ({ partition, versions }) => victimsHere(erasing, partition, versions),
      wipeState: () => wipeStateOf(wiping),
      wipe: ({ id }) => wipes.advance(id),
    },
  };
}
