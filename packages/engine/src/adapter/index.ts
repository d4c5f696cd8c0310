/** The one place that knows what a custom engine may lack. A node on the built-in store uses none of it. */

import type { EngineStore, NodeNotes } from '@mendlog/core';
import { completeStore } from './complete-store.ts';
import { completeNotes, lossesInMemory, NO_DISK, noLineage } from './node-defaults.ts';

export { checkStoreTags } from './hash-key-check.ts';
export { totalsOf } from './store-defaults.ts';
export { completeStore, lossesInMemory, NO_DISK };

/** Returns everything that a node gets from a data directory. */
export function adaptEngine(engine: EngineStore, notes: NodeNotes | undefined) {
  const store = completeStore(engine);
  const handover = store.supports.handover && notes?.putMembership !== undefined;
  return {
    store: Object.assign(store, { supports: { ...store.supports, handover } }),
    notes: completeNotes(notes),
    lineage: noLineage(engine),
    lossStorage: lossesInMemory(),
    disk: NO_DISK,
  };
}
