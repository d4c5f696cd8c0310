/** The ports for a node's metadata, on a simulated disk. */
import { hasPassed, RUNS_MAX } from '@mendlog/core';
import type { NodeNotes } from '@mendlog/node';
import type { Lineage } from '@mendlog/node/internal';
import type { Disk } from './disk.js';
import type { SimStore } from './store.js';

export function notesOf(disk: Disk, store: SimStore): NodeNotes {
  const { meta } = disk;
  return {
    layout: () => meta.layout,
    putLayout: (layout) => store.writeMetadata({ layout }),
    sureMs: () => meta.trustedMs,
    putSureMs: (trustedMs) => store.writeMetadata({ trustedMs }),
    tokens: () => meta.tokens ?? [],
    areTokensPartial: () => meta.areTokensPartial === true,
    putTokens(tokens, isPartial = false) {
      disk.expectSpace();
      meta.tokens = tokens;
      meta.areTokensPartial = isPartial;
    },
  };
}

/** Begins a run of the store, unless the disk is full. */
export function lineageOf(disk: Disk, store: SimStore, runId: string): Lineage {
  const { meta } = disk;
  if (!disk.isFull) meta.runs = [...meta.runs, { id: runId, start: meta.changes }].slice(-RUNS_MAX);
  return {
    get storeId() {
      return meta.storeId;
    },
    get position() {
      const run = meta.runs.at(-1);
      return run && { run: run.id, number: meta.changes };
    },
    hasPassed: (position) => hasPassed(meta.runs, meta.changes, position),
    renew: () => disk.renew(),
    get isRenewed() {
      return meta.isRenewed === true;
    },
    get hasData() {
      return meta.hasData === true || disk.contents.partitions.size > 0;
    },
    markHasData: () => void Object.assign(meta, { hasData: true }),
    get partitionChangedMs() {
      return meta.partitionChangedMs ?? 0;
    },
    get cluster() {
      return meta.cluster;
    },
    putCluster: (cluster) => void Object.assign(meta, { cluster }),
    get backupMs() {
      return meta.backupMs;
    },
    get recoveryOrigins() {
      return meta.recoveryOrigins ?? [];
    },
    addRecoveryOrigin(origin) {
      meta.recoveryOrigins = [...(meta.recoveryOrigins ?? []), origin];
    },
    endRecovery: () => void Object.assign(meta, { backupMs: undefined, recoveryOrigins: [] }),
    seenPositions: () => meta.seen,
    putSeenPositions: (seen) => store.writeMetadata({ seen }),
  };
}
