/** The identity and history of a store: its ID, its cluster, its runs, and the positions of its peers. */

import { randomBytes } from 'node:crypto';
import {
  type ClusterIdentity,
  hasPassed,
  RUNS_MAX,
  type SeenPositions,
  type StorePosition,
  type StoreRun,
} from '@mendlog/core';
import type { Lineage } from '../replication/ports/lineage.js';
import type { StoreMeta } from './data-dir/meta-file.js';
import type { OpenMeta } from './data-dir/open-meta.js';
import { isCorruptionError } from './lmdb/store-error.js';
import type { ArrivalLog } from './log/arrival-log.js';
import type { Partitions } from './partitions.js';

const KEY = 'all';

interface LineageParts {
  readonly meta: OpenMeta;
  readonly log: ArrivalLog;
  readonly partitions: Partitions;
  /** The last arrival number that is flushed. */
  readonly flushed: () => number;
}

export class StoreLineage implements Lineage {
  readonly #parts: LineageParts;
  #runs: readonly StoreRun[];

  /** Begins a run. */
  constructor(parts: LineageParts) {
    const { log, meta, flushed } = parts;
    this.#parts = parts;
    this.#runs = log.tables.runs.get(KEY) ?? [];
    const runs = [...this.#runs, { id: randomBytes(6).toString('hex'), start: this.number }].slice(-RUNS_MAX);

    try {
      log.commitSync(() => {
        log.tables.runs.put(KEY, runs);
        log.keepLastArrival(flushed());
        log.putOwner(meta.current);
      });
      this.#runs = runs;
    } catch (cause) {
      // A store on a full or failing disk must open for reads and trims. It continues its previous run.
      if (isCorruptionError(cause)) throw cause;
    }
  }

  get storeId(): string {
    return this.#parts.meta.current.storeId;
  }

  /** Advances with every flushed change. */
  get number(): number {
    return this.#parts.flushed() + this.#parts.log.changes;
  }

  get position(): Pick<StorePosition, 'run' | 'number'> | undefined {
    const run = this.#runs.at(-1);
    return run && { run: run.id, number: this.number };
  }

  hasPassed(position: StorePosition): boolean {
    return hasPassed(this.#runs, this.number, position);
  }

  renew(): void {
    try {
      this.#parts.meta.renewStoreId();
    } finally {
      this.#parts.partitions.own(this.storeId);
    }
  }

  get hasData(): boolean {
    return !this.#parts.partitions.isEmpty || this.#parts.meta.current.hasData === true;
  }

  markHasData(): void {
    if (this.#parts.meta.current.hasData !== true) this.#note({ hasData: true });
  }

  markHasEpochs(): void {
    if (this.#parts.meta.current.hasEpochs !== true) this.#note({ hasEpochs: true });
  }

  get isReopened(): boolean {
    return this.#runs.length > 1;
  }

  get isRenewed(): boolean {
    return this.#parts.meta.current.isRenewed === true;
  }

  get partitionChangedMs(): number {
    return this.#parts.log.partitionChangedMs;
  }

  get cluster(): ClusterIdentity | undefined {
    return this.#parts.meta.current.cluster;
  }

  putCluster(cluster: ClusterIdentity): void {
    this.#parts.meta.update({ cluster });
  }

  get backupMs(): number | undefined {
    return this.#parts.meta.current.restoredFrom?.madeAtMs;
  }

  get recoveryOrigins(): readonly string[] {
    return this.#parts.meta.current.recoveryOrigins ?? [];
  }

  addRecoveryOrigin(origin: string): void {
    this.#note({ recoveryOrigins: [...this.recoveryOrigins, origin].slice(-RUNS_MAX) });
  }

  endRecovery(): void {
    this.#note({ restoredFrom: undefined, recoveryOrigins: undefined });
  }

  get importedInto(): readonly string[] {
    return this.#parts.meta.current.importedInto ?? [];
  }

  /** Flushed on return. */
  noteImport(partition: string): void {
    this.#parts.meta.update({ importedInto: [...new Set([...this.importedInto, partition])] });
  }

  forgetImport(partition: string): void {
    const left = this.importedInto.filter((other) => other !== partition);
    this.#note({ importedInto: left.length > 0 ? left : undefined });
  }

  close(): void {
    if (this.hasData) this.markHasData();
  }

  #note(fields: Partial<StoreMeta>): void {
    try {
      this.#parts.meta.update(fields);
    } catch {
      // A full disk must not stop the node. The fields stay in memory, and are written with the next change.
    }
  }

  seenPositions(): SeenPositions | undefined {
    return this.#parts.log.tables.peers.get(KEY);
  }

  putSeenPositions(seen: SeenPositions): Promise<void> {
    const { log } = this.#parts;
    return log.commitUncounted(() => log.tables.peers.put(KEY, seen));
  }
}
