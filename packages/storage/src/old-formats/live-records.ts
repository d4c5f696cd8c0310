/** Reads the records of a legacy store that a migration has to copy, in arrival order. */

import {
  APPEND_KEY_BYTES,
  decodeFrame,
  encodeFrame,
  frameAppendKeyAt,
  frameCounter,
  frameIsTombstone,
  TAG_BYTES,
} from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { arrivalAt } from '../engine/blocks/block.ts';
import type { IndexedRun } from './index-rows.ts';
import type { LegacyStore } from './legacy-store.ts';
import type { EntryRecord, LoggedRecord } from './log-entry.ts';
import { recordsOfPack } from './packs.ts';
import { isIntactRecord, type Survey, type SuspectRecord } from './survey.ts';

export interface CopiedRecord extends LoggedRecord {
  /** Set for a corrupt record: its hash, or zeros if that is unknown. */
  readonly placeholder?: Uint8Array;
}

const UNKNOWN_TAG = new Uint8Array(TAG_BYTES);
const NO_VALUE = new Uint8Array(0);

export class LiveRecords {
  readonly #store: LegacyStore;
  readonly #survey: Survey;
  /**
   * Each partition's most recently used index row, and the current run in it. Cached because counters mostly arrive in
   * order.
   */
  readonly #rows = new Map<number, { runs: readonly IndexedRun[]; at: number }>();
  /**
   * The write time of the last copied entry. It replaces a corrupt record's lost time, which keeps time ranges narrow.
   */
  #timeMs = systemRuntime.wallMs();

  constructor(store: LegacyStore, survey: Survey) {
    this.#store = store;
    this.#survey = survey;
  }

  /**
   * Yields the records to copy from one pack (256 arrival numbers), one arrival at a time. An arrival is the records
   * that were stored under one such number. Arrivals that are not indexed yet may include superseded records.
   */
  *ofPack(number: number): Generator<[arrival: number, records: CopiedRecord[]]> {
    for (const [arrival, packed] of recordsOfPack(number, this.#store.log.pack(number)?.blocks ?? [])) {
      const entry = this.#store.log.entry(arrival);
      const records = this.#survey.isIntact(arrival)
        ? (entry ?? packed)
        : this.#salvage(arrival, entry, packed);
      const kept = records.map((record) => this.#kept(record)).filter((record) => record !== undefined);
      if (kept[0] !== undefined) this.#timeMs = decodeFrame(kept[0].frame).timeMs;
      yield [arrival, kept.sort((a, b) => a.position - b.position)];
    }
  }

  #salvage(
    arrival: number,
    entry: readonly EntryRecord[] | undefined,
    packed: readonly LoggedRecord[],
  ): CopiedRecord[] {
    const intact = entry?.filter((record) => isIntactRecord(this.#store, record)) ?? packed;
    const records = new Map<number, CopiedRecord>(intact.map((record) => [record.position, record]));
    const timeMs = intact[0] === undefined ? this.#timeMs : decodeFrame(intact[0].frame).timeMs;
    const suspects: readonly SuspectRecord[] = [
      ...(this.#survey.suspects.get(arrival) ?? []),
      ...(entry ?? []).filter(
        ({ partitionId }) => arrival > (this.#store.partitions.get(partitionId)?.indexed?.applied ?? 0),
      ),
    ];
    for (const { partitionId, position, version, isTombstone, tag, keyed } of suspects) {
      if (
        records.has(position) ||
        (isTombstone && version.counter <= (this.#store.partitions.get(partitionId)?.purgedTo ?? 0))
      )
        continue;
      const frame = encodeFrame({
        version,
        timeMs,
        value: NO_VALUE,
        ...keyed,
        ...(isTombstone && keyed && { tombstone: true }),
      });
      records.set(position, { partitionId, position, frame, placeholder: tag ?? UNKNOWN_TAG });
    }
    return [...records.values()];
  }

  #kept(record: CopiedRecord): CopiedRecord | undefined {
    const { partitionId, position, frame } = record;
    const partition = this.#store.partitions.get(partitionId);
    if (partition === undefined) return undefined;
    const { trimmedTo, purgedTo, dropped, decidedTo, indexed } = partition;
    const [counter, arrival] = [frameCounter(frame), arrivalAt(position)];
    if (counter <= Math.min(trimmedTo, indexed?.cleanedTo ?? 0)) return undefined;
    const isDropped = counter <= dropped.counter && arrival <= dropped.arrival;
    if (counter <= purgedTo && (isDropped || frameIsTombstone(frame, 0))) return undefined;
    if (arrival <= decidedTo && !this.#isIndexed(record, counter)) return undefined;
    if (counter > trimmedTo) return record;
    // The key of a trimmed append is still needed, to recognize its other attempts.
    const keyAt = frameAppendKeyAt(frame, 0);
    return keyAt === 0
      ? undefined
      : { partitionId, position, frame: frame.subarray(0, keyAt + APPEND_KEY_BYTES) };
  }

  #isIndexed({ partitionId, position }: LoggedRecord, counter: number): boolean {
    const holds = (run: IndexedRun | undefined): boolean =>
      run !== undefined && position >= run.position && position < run.position + run.records;
    const last = this.#rows.get(partitionId);
    if (last !== undefined && (holds(last.runs[last.at]) || holds(last.runs[++last.at]))) return true;
    const runs =
      last?.runs.some(holds) === true
        ? last.runs
        : (this.#store.index?.runsAround(partitionId, counter) ?? []);
    const at = runs.findIndex(holds);
    this.#rows.set(partitionId, { runs, at });
    return at >= 0;
  }
}
