/** Erasure: removes single appended records, and wipes removed values from all files. */

import type { Handlers } from '../../protocol/handler-types.ts';
import type { HostWith } from '../../replica/extension-host.ts';
import type { ConditionalWrites } from '../conditional-writes/conditional-writes.ts';
import type { Search } from '../search/start.ts';
import { erasedFieldsOnNode, eraseRecords, victimsHere } from './erase-records.ts';
import { erasureOnNode } from './handlers.ts';
import { LocalWipes } from './local-wipes.ts';
import type { erasureCalls } from './peer-calls.ts';
import type { erasedFields, erasure } from './procedures.ts';
import { type WipingParts, wipeStateOf } from './wipe-cluster.ts';

export function startErasure(
  host: HostWith<typeof erasureCalls>,
  conditions: Pick<ConditionalWrites, 'writeErasersHere' | 'emptyRegisters'>,
  { diskTrouble, search }: Pick<WipingParts, 'diskTrouble'> & { readonly search: Search },
): {
  readonly handlers: { erasure: Handlers<typeof erasure>; erasedFields: Handlers<typeof erasedFields> };
  readonly peerHandlers: Handlers<typeof erasureCalls>;
} {
  const wipes = new LocalWipes({ ...host, self: host.peers.self, forgetValues: search.forgetValues });
  const parts = { ...host, conditions, diskTrouble, wipes, search };
  return {
    handlers: { erasure: erasureOnNode(parts), erasedFields: erasedFieldsOnNode(host.records) },
    peerHandlers: {
      erase: (request, caller) => eraseRecords(parts, request, caller),
      victims: ({ partition, versions }) => victimsHere(parts, partition, versions),
      wipeState: () => wipeStateOf(parts),
      wipe: ({ id }) => wipes.advance(id),
    },
  };
}
