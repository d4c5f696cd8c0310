/** Implements the node's metadata interfaces, `NodeNotes` and `Lineage`, on a simulated disk. */
import {
  type ClusterIdentity,
  hasPassed,
  RUNS_MAX,
  type SeenPositions,
  type StorePosition,
} from '@mendlog/core/repair';
import type { NodeNotes } from '@mendlog/node';
import type { Lineage } from '@mendlog/node/internal';
import type { Disk, Metadata } from './disk.ts';
import type { SimStore } from './store.ts';

export function notesOf(disk: Disk, store: SimStore): Required<NodeNotes> {
  const { meta } = disk;
  return {
    layout: () => meta.layout,
    putLayout: (layout) => store.writeMetadata({ layout }),
    membership: () => meta.membership,
    putMembership: (note) => store.putMembership(note),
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

/**
 * The store's identity and history, from which rollbacks are detected. This is a class because V8 keeps an object
 * literal with getters as a hash table, and every heartbeat reads it.
 */
export class SimLineage implements Lineage {
  readonly importedInto = [];
  readonly #disk: Disk;
  readonly #meta: Metadata;
  readonly #store: SimStore;

  /** Records a new run (one process's use of the store) in the store's history, unless the disk is full. */
  constructor(disk: Disk, store: SimStore, runId: string) {
    const { meta } = disk;
    this.#disk = disk;
    this.#meta = meta;
    this.#store = store;
    if (!disk.isFull) meta.runs = [...meta.runs, { id: runId, start: meta.changes }].slice(-RUNS_MAX);
  }

  get storeId(): string {
    return this.#meta.storeId;
  }

  get position(): Lineage['position'] {
    const run = this.#meta.runs.at(-1);
    return run && { run: run.id, number: this.#meta.changes };
  }

  hasPassed(position: StorePosition): boolean {
    return hasPassed(this.#meta.runs, this.#meta.changes, position);
  }

  renew(): void {
    this.#disk.renew();
  }

  get isReopened(): boolean {
    return this.#meta.runs.length > 1;
  }

  get isRenewed(): boolean {
    return this.#meta.isRenewed === true;
  }

  get hasData(): boolean {
    return this.#meta.hasData === true || this.#disk.contents.partitions.size > 0;
  }

  markHasData(): void {
    this.#meta.hasData = true;
  }

  get partitionChangedMs(): number {
    return this.#meta.partitionChangedMs ?? 0;
  }

  get cluster(): ClusterIdentity | undefined {
    return this.#meta.cluster;
  }

  putCluster(cluster: ClusterIdentity): void {
    this.#meta.cluster = cluster;
  }

  get backupMs(): number | undefined {
    return this.#meta.backupMs;
  }

  get recoveryOrigins(): readonly string[] {
    return this.#meta.recoveryOrigins ?? [];
  }

  addRecoveryOrigin(origin: string): void {
    this.#meta.recoveryOrigins = [...this.recoveryOrigins, origin];
  }

  endRecovery(): void {
    this.#meta.backupMs = undefined;
    this.#meta.recoveryOrigins = [];
  }

  forgetImport(): void {}

  seenPositions(): SeenPositions | undefined {
    return this.#meta.seen;
  }

  putSeenPositions(seen: SeenPositions): Promise<void> {
    return this.#store.writeMetadata({ seen });
  }
}
