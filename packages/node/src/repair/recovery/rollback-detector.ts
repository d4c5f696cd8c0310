/**
 * Detects that this node's data directory was rolled back. Each node remembers the last position that it saw in each
 * peer's store lineage (core's store-lineage.ts). A heartbeat request carries the position that the sender remembers
 * for the receiver, which checks it before responding. Only that response can replace the remembered position, so a
 * rolled-back store cannot erase the evidence. A peer does not count as alive until its heartbeat has been checked.
 */

import type { Lineage } from '@mendlog/core';
import type { StorePosition } from '@mendlog/core/repair';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { LineageFields, RunPosition } from '../../protocol/heartbeat-messages.ts';

export interface RollbackDetectorOptions extends CommonParts<'runtime' | 'log'> {
  readonly lineage: Lineage;
  readonly isInSync: () => boolean;
  /** Makes the store recover like a lost disk. */
  readonly recover: () => void;
  /** Called when a peer remembers writes of this node that the store lacks, unless a deliberate restore explains it. */
  readonly onMissingWrites: (cause: 'outdated files' | 'replaced store') => void;
}

const SAVE_MS = 1000;

export class RollbackDetector {
  readonly #options: RollbackDetectorOptions;
  readonly #seen: Map<string, StorePosition>;
  readonly #saves: Task;
  /** The ID of the store that already had its generation when this process started, if any. */
  readonly #establishedStore: string | undefined;
  #generation: number;
  #isDirty = false;

  constructor(options: RollbackDetectorOptions) {
    const { lineage } = options;
    const stored = lineage.seenPositions();
    this.#options = options;
    this.#seen = new Map(Object.entries(stored?.peers ?? {}));
    this.#generation = stored?.generation ?? 0;
    this.#establishedStore = stored?.storeId;
    this.#saves = tasksOf(options.runtime).every('rollback-detection', SAVE_MS, () => this.#save());
  }

  /** What a heartbeat to this peer carries, in either direction. */
  fieldsFor(nodeId: string): LineageFields {
    const { position, storeId } = this.#options.lineage;
    return {
      position: position && { storeId, generation: this.#generation, ...position },
      seen: this.#seen.get(nodeId),
    };
  }

  /**
   * Whether a position belongs to a different store whose generation is at least this store's, so that it is not known
   * to be a predecessor.
   */
  #isRival(seen: StorePosition | undefined): boolean {
    return (
      seen !== undefined &&
      seen.storeId !== this.#options.lineage.storeId &&
      seen.generation >= this.#generation
    );
  }

  onRequest(nodeId: string, { position, seen }: LineageFields): void {
    this.#check(nodeId, seen);
    this.advance(nodeId, position);
  }

  onResponse(nodeId: string, { position, seen }: LineageFields): void {
    this.#check(nodeId, seen);
    const known = this.#seen.get(nodeId);
    if (
      known?.run === position?.run &&
      known?.storeId === position?.storeId &&
      known?.generation === position?.generation
    ) {
      this.advance(nodeId, position);
      return;
    }
    if (position === undefined) this.#seen.delete(nodeId);
    else this.#seen.set(nodeId, position);
    this.#saveNow();
  }

  /** Records a peer's progress within its known run. */
  advance(nodeId: string, position: RunPosition | undefined): void {
    const known = this.#seen.get(nodeId);
    if (known === undefined || known.run !== position?.run || position.number <= known.number) return;
    const { storeId, generation, run } = known;
    this.#seen.set(nodeId, { storeId, generation, run, number: position.number });
    this.#isDirty = true;
  }

  async close(): Promise<void> {
    await this.#saves.close();
    await this.#save();
  }

  #check(peer: string, seen: StorePosition | undefined): void {
    const { lineage, log, isInSync, recover, onMissingWrites } = this.#options;
    if (seen === undefined) return;
    const isOwn = seen.storeId === lineage.storeId;
    // @mutation rollback-not-detected
    if (isOwn && lineage.hasPassed(seen)) {
      // A store that has lost its own record of its generation must stay above its predecessors.
      // @mutation generation-forgotten
      if (seen.generation > this.#generation) this.#raiseGeneration(seen.generation);
      return;
    }
    if (!isOwn && !this.#isRival(seen)) return;
    // A new store raises its generation above its predecessors' at first contact. After that, a different store with an
    // equal or higher generation must be its successor, so this directory is an old copy.
    if (isOwn || isInSync() || this.#establishedStore === lineage.storeId) {
      log.warn('the data directory was rolled back or copied; recovering from the other replicas', { peer });
      recover();
      onMissingWrites('outdated files');
    } else if (lineage.backupMs === undefined && !(lineage.isRenewed && lineage.isReopened))
      onMissingWrites('replaced store');
    this.#raiseGeneration(seen.generation + 1);
  }

  #raiseGeneration(generation: number): void {
    this.#generation = Math.max(this.#generation, generation);
    this.#saveNow();
  }

  #saveNow(): void {
    this.#isDirty = true;
    tasksOf(this.#options.runtime).watch('rollback-detection', this.#save());
  }

  /** Never rejects. */
  async #save(): Promise<void> {
    if (!this.#isDirty) return;
    const { lineage, log } = this.#options;
    this.#isDirty = false;
    try {
      await lineage.putSeenPositions({
        peers: Object.fromEntries(this.#seen),
        generation: this.#generation,
        storeId: lineage.storeId,
      });
    } catch (error) {
      this.#isDirty = true;
      log.debug('the positions of the peers could not be stored', { error });
    }
  }
}
