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
  const wipes = new LocalWipes({ ...host, self: host.peers.self, forgetValues });
  const parts = { ...host, conditions, diskTrouble, wipes };
  return {
    handlers: erasureOnNode(parts),
    peerHandlers: {
      erase: (request, caller) => eraseRecords(parts, request, caller),
      victims: ({ partition, versions }) => victimsHere(parts, partition, versions),
      wipeState: () => wipeStateOf(parts),
      wipe: ({ id }) => wipes.advance(id),
    },
  };
}
