/** Verifies all checksums of a legacy store, and finds out from its index which records the corrupt parts held. */

import { formatVersion, type LogRecord, type Version } from '@mendlog/core';
import { arrivalAt } from '../engine/blocks/block.ts';
import { isIntactFrame } from '../formats/verify-frame.ts';
import type { LegacyIndex } from './legacy-index.ts';
import type { LegacyPartition, LegacyStore } from './legacy-store.ts';
import type { EntryRecord } from './log-entry.ts';
import { PACK_SLOTS } from './pack-block.ts';

/** What is known about a live record that may be unreadable. */
export interface SuspectRecord {
  readonly partitionId: number;
  readonly position: number;
  readonly version: Version;
  readonly isTombstone: boolean;
  readonly tag: Uint8Array | undefined;
  keyed?: Pick<LogRecord, 'key' | 'append'>;
}

export class Survey {
  /** The records that may be unreadable, by arrival number. */
  readonly suspects = new Map<number, SuspectRecord[]>();
  /** The number of entries and packs that are corrupt, and whose records the index does not describe. */
  lostParts = 0;
  readonly #store: LegacyStore;
  /** By pack number, a bit for each arrival that is intact. */
  readonly #intact = new Map<number, bigint>();

  readonly #withCorruptFrames = new Set<number>();

  constructor(store: LegacyStore) {
    this.#store = store;
  }

  /**
   * The numbers of the packs in use, ascending. Each stands for 256 arrival numbers, whether their entries are
   * compressed or not.
   */
  get packNumbers(): number[] {
    return [...this.#intact.keys()].sort((a, b) => a - b);
  }

  isIntact(arrival: number): boolean {
    return ((this.#intact.get(Math.floor(arrival / PACK_SLOTS)) ?? 0n) & bitOf(arrival)) !== 0n;
  }

  /** Verifies the whole store, yielding between small steps. */
  *run(): Generator<void> {
    const { log, index, partitions } = this.#store;
    const decidedTo = [...partitions.values()].reduce(
      (lowest, one) => Math.min(lowest, one.decidedTo),
      Number.POSITIVE_INFINITY,
    );
    for (const number of log.packNumbers()) {
      const { arrivals = [], isWhole = false, isCorrupt = true } = log.pack(number) ?? {};
      for (const arrival of arrivals) this.#note(arrival, isWhole);
      if (isCorrupt && Math.min((number + 1) * PACK_SLOTS - 1, log.metadata.number('packed to')) > decidedTo)
        this.lostParts++;
      yield;
    }
    for (const arrival of log.entryArrivals()) {
      const records = log.entry(arrival);
      const isIntact = records?.every((record) => isIntactRecord(this.#store, record));
      if (isIntact === false) this.#withCorruptFrames.add(arrival);
      if (isIntact !== undefined) this.#note(arrival, isIntact);
      else if (arrival > decidedTo) this.lostParts++;
      yield;
    }
    for (const partition of partitions.values())
      if (
        index !== undefined &&
        partition.indexed !== undefined &&
        (index.hasChecksums || this.#withCorruptFrames.size > 0)
      )
        yield* this.#findSuspects(index, partition);
  }

  *#findSuspects(index: LegacyIndex, { id, trimmedTo }: LegacyPartition): Generator<void> {
    const byVersion = new Map<string, SuspectRecord>();
    // An index without checksums is asked only about frames that are known to be corrupt.
    const isSuspect = (arrival: number): boolean =>
      index.hasChecksums ? !this.isIntact(arrival) : this.#withCorruptFrames.has(arrival);
    for (const runs of index.runs(id)) {
      for (const { counter, origin, position, records, isTombstone, tag } of runs.filter((run) =>
        isSuspect(arrivalAt(run.position)),
      )) {
        const own = this.suspects.getOrInsert(arrivalAt(position), []);
        this.#note(arrivalAt(position), false);
        for (let i = Math.max(0, trimmedTo + 1 - counter); i < records; i++) {
          const suspect = {
            partitionId: id,
            position: position + i,
            version: { counter: counter + i, origin },
            isTombstone,
            tag,
          };
          own.push(suspect);
          byVersion.set(formatVersion(suspect.version), suspect);
        }
      }
      yield;
    }
    if (byVersion.size > 0) yield* addKeys(byVersion, index.keys(id));
  }

  #note(arrival: number, isIntact: boolean): void {
    const number = Math.floor(arrival / PACK_SLOTS);
    const bits = this.#intact.get(number) ?? 0n;
    this.#intact.set(number, isIntact ? bits | bitOf(arrival) : bits & ~bitOf(arrival));
  }
}

export function isIntactRecord(
  { kernel, partitions }: LegacyStore,
  { partitionId, frame, tag }: EntryRecord,
): boolean {
  const tagKey = partitions.get(partitionId)?.tagKey;
  return tagKey === undefined || isIntactFrame(kernel, frame, { tagKey, tag });
}

function* addKeys(
  byVersion: ReadonlyMap<string, SuspectRecord>,
  rows: ReturnType<LegacyIndex['keys']>,
): Generator<void> {
  for (const row of rows) {
    for (const keyed of row) {
      const suspect = byVersion.get(formatVersion(keyed.version));
      if (suspect !== undefined) suspect.keyed = keyed;
    }
    yield;
  }
}

function bitOf(arrival: number): bigint {
  return 1n << BigInt(arrival % PACK_SLOTS);
}
