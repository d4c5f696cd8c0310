/**
 * The identity and lineage of a store: its ID, its cluster, its runs (one for each time it was opened), and how far it
 * has seen each peer's position advance. Nodes use these to detect a store that was rolled back.
 */

import { randomBytes } from 'node:crypto';
import type { Lineage } from '@mendlog/core';
import {
  type ClusterIdentity,
  hasPassed,
  RUNS_MAX,
  type SeenPositions,
  type StorePosition,
  type StoreRun,
} from '@mendlog/core/repair';
import type { OpenMeta } from '../data-dir/open-meta.ts';
import type { BlockStore } from '../engine/block-store.ts';

export class StoreLineage implements Lineage {
  readonly isReopened: boolean;
  /** Resolves when the new run is stored, or cannot be. */
  readonly begun: Promise<void>;
  readonly #store: BlockStore;
  readonly #meta: OpenMeta;
  #runs: readonly StoreRun[];

  /** Records a new run in the store's lineage. */
  constructor(store: BlockStore, meta: OpenMeta) {
    this.#store = store;
    this.#meta = meta;
    this.#runs = store.document('history', 'runs') ?? [];
    this.isReopened = this.#runs.length > 0;
    const runs = [...this.#runs, { id: randomBytes(6).toString('hex'), start: this.number }].slice(-RUNS_MAX);
    this.begun = store.putDocuments('history', [['runs', runs]]).then(
      () => {
        this.#runs = runs;
      },
      // A store on a full or failing disk must open for reads and trims. It continues its previous run.
      () => {},
    );
  }

  get storeId(): string {
    return this.#meta.current.storeId;
  }

  /** The store's change count, which advances with every flushed change. */
  get number(): number {
    return this.#store.counters.changes;
  }

  get position(): Pick<StorePosition, 'run' | 'number'> | undefined {
    const run = this.#runs.at(-1);
    return run && { run: run.id, number: this.number };
  }

  hasPassed(position: StorePosition): boolean {
    return hasPassed(this.#runs, this.number, position);
  }

  renew(): void {
    this.#meta.renewStoreId();
  }

  get hasData(): boolean {
    return !this.#store.isEmpty || this.#meta.current.hasData === true;
  }

  markHasData(): void {
    if (this.#meta.current.hasData !== true) this.#meta.note({ hasData: true });
  }

  markHasEpochs(): void {
    if (this.#meta.current.hasEpochs !== true) this.#meta.note({ hasEpochs: true });
  }

  markHasPeers(hasPeers: boolean): void {
    if ((this.#meta.current.hasPeers ?? false) !== hasPeers) this.#meta.note({ hasPeers });
  }

  get isRenewed(): boolean {
    return this.#meta.current.isRenewed === true;
  }

  get partitionChangedMs(): number {
    return this.#store.counters.partitionChangedMs;
  }

  get cluster(): ClusterIdentity | undefined {
    return this.#meta.current.cluster;
  }

  putCluster(cluster: ClusterIdentity): void {
    this.#meta.update({ cluster });
  }

  get backupMs(): number | undefined {
    return this.#meta.current.restoredFrom?.madeAtMs;
  }

  get recoveryOrigins(): readonly string[] {
    return this.#meta.current.recoveryOrigins ?? [];
  }

  addRecoveryOrigin(origin: string): void {
    try {
      this.#meta.update({ recoveryOrigins: [...this.recoveryOrigins, origin].slice(-RUNS_MAX) });
    } catch {
      // A full disk must not stop the node. The origin stays in memory, and is written with the next change.
    }
  }

  endRecovery(): void {
    this.#meta.note({ restoredFrom: undefined, recoveryOrigins: undefined });
  }

  get importedInto(): readonly string[] {
    return this.#meta.current.importedInto ?? [];
  }

  /** Durably records in meta.json that a partition has received an import. */
  noteImport(partition: string): void {
    this.#meta.update({ importedInto: [...new Set([...this.importedInto, partition])] });
  }

  forgetImport(partition: string): void {
    const left = this.importedInto.filter((other) => other !== partition);
    this.#meta.note({ importedInto: left.length > 0 ? left : undefined });
  }

  close(): void {
    if (this.hasData) this.markHasData();
  }

  seenPositions(): SeenPositions | undefined {
    return this.#store.document('history', 'peers');
  }

  putSeenPositions(seen: SeenPositions): Promise<void> {
    return this.#store.putDocuments('history', [['peers', seen]]);
  }
}
