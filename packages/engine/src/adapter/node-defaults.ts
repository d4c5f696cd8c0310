/** Stand-ins for what a data directory keeps beside its store. */

import { type EngineStore, type Lineage, MendlogError, type NodeNotes } from '@mendlog/core';
import type { LossStorage } from '@mendlog/core/repair';

export const NO_DISK = {
  diskTrouble: undefined,
  indexLagBytes: 0,
  indexRepairs: 0,
  storedBytes: {},
  isIndexCorrupt: false,
  async backup(): Promise<never> {
    throw new MendlogError('BAD_CONFIG', 'backups require a dataDir, but this node uses a custom store');
  },
} as const;

export function completeNotes(notes: NodeNotes | undefined): Required<NodeNotes> {
  return {
    layout: () => notes?.layout(),
    putLayout: async (layout) => await notes?.putLayout(layout),
    sureMs: () => notes?.sureMs(),
    putSureMs: async (timeMs) => await notes?.putSureMs(timeMs),
    tokens: () => notes?.tokens?.() ?? [],
    // Tokens that are not persisted count as lost at each start.
    areTokensPartial: () => notes?.tokens === undefined || notes.areTokensPartial?.() === true,
    putTokens: (...args) => notes?.putTokens?.(...args),
    membership: () => notes?.membership?.(),
    async putMembership(note) {
      if (notes?.putMembership === undefined)
        throw new MendlogError('BAD_CONFIG', 'this node has no place to store the members of its cluster');
      await notes.putMembership(note);
    },
  };
}

/** A lineage that has no position and belongs to no cluster, so that no peer can take its store for an old or a foreign one. */
export function noLineage(store: EngineStore): Lineage {
  const ignore = (): void => {};
  return {
    get storeId() {
      return store.storeId;
    },
    position: undefined,
    cluster: undefined,
    backupMs: undefined,
    isRenewed: false,
    isReopened: false,
    hasData: true,
    partitionChangedMs: 0,
    recoveryOrigins: [],
    importedInto: [],
    hasPassed: () => true,
    // Every other store that a peer remembers for this node is then a predecessor.
    seenPositions: () => ({ peers: {}, generation: Number.MAX_SAFE_INTEGER, storeId: store.storeId }),
    putSeenPositions: async () => {},
    renew: ignore,
    markHasData: ignore,
    putCluster: ignore,
    addRecoveryOrigin: ignore,
    endRecovery: ignore,
    forgetImport: ignore,
  };
}

/** Remembers losses only while the node runs. */
export function lossesInMemory(): LossStorage {
  const storage = {
    entries: [] as LossStorage['entries'],
    async save(entries: LossStorage['entries']): Promise<void> {
      storage.entries = entries;
    },
    places: () => [],
  };
  return storage;
}
