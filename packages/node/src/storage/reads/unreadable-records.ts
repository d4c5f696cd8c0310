/** Finds the records that a tail could not read. A corrupt entry does not say what it held, so the index is asked. */
import {
  type CorruptVersions,
  LIMITS,
  ORIGIN_LOWEST,
  VERSION_HIGHEST,
  type Version,
  versionAfter,
} from '@mendlog/core';
import { RANGE_COUNTERS, rangeOf } from '../index/packed-range.js';
import type { VersionIndex } from '../index/version-index.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { LogEntry } from '../log/log-entry.js';
import { packOf } from '../packs/addresses.js';
import type { PartitionState } from '../partition-state.js';
import type { RecordReader } from './record-reader.js';

export interface RecordLookup {
  readonly index: VersionIndex;
  readonly reader: Pick<RecordReader, 'find' | 'locate'>;
  readonly checkOpen: () => void;
}

type Place = Pick<LocatedRecord, 'arrival' | 'ordinal'>;

export class UnreadableRecords {
  readonly #lookup: RecordLookup;
  /** By arrival, the ordinals that are left of each corrupt entry. */
  readonly #entries = new Map<number, Set<number>>();
  readonly #frames: { readonly state: PartitionState; readonly version: Version }[] = [];

  constructor(lookup: RecordLookup) {
    this.#lookup = lookup;
  }

  get isEmpty(): boolean {
    return this.#entries.size + this.#frames.length === 0;
  }

  addEntry(arrival: number, left: LogEntry | undefined): void {
    const ordinals = left && Array.from({ length: left.records }, (_, place) => left.ordinal(place));
    this.#entries.set(arrival, new Set(ordinals));
  }

  addFrame(state: PartitionState, version: Version, arrival: number): void {
    // The old copy of a repaired record stays in the log.
    if (this.#lookup.reader.find(state, version)?.arrival !== arrival) return;
    state.damaged.add(version);
    this.#frames.push({ state, version });
  }

  /** Those of a page, which begins after `start` and includes `end`. */
  *between(start: Place, end: Place, states: readonly PartitionState[]): Generator<CorruptVersions> {
    const isMissed = (record: Place): boolean =>
      this.#entries.get(record.arrival)?.has(record.ordinal) === false &&
      isAfter(record, start) &&
      !isAfter(record, end);
    for (const state of states) {
      const own = this.#frames.filter((frame) => frame.state === state);
      while (own.length > 0) yield marked(state, own.splice(0, LIMITS.rangesMax));
      if (this.#entries.size === 0) continue;
      for (const records of this.#candidates(state)) yield marked(state, records.filter(isMissed));
    }
  }

  /** Pages of the partition's records, without the packed ranges that lie in other packs. */
  *#candidates(state: PartitionState): Generator<readonly LocatedRecord[]> {
    const { index, reader, checkOpen } = this.#lookup;
    const packs = new Set([...this.#entries.keys()].map(packOf));
    let from: Version | undefined = { counter: state.trimmedTo + 1, origin: ORIGIN_LOWEST };
    while (from !== undefined) {
      checkOpen();
      const number = rangeOf(from.counter);
      if (
        index.packed
          .get(state.id, number)
          ?.shares()
          .every(({ pack }) => !packs.has(pack))
      ) {
        from = { counter: (number + 1) * RANGE_COUNTERS, origin: ORIGIN_LOWEST };
        yield [];
        continue;
      }
      const { records, truncated } = reader.locate(state, {
        from,
        to: VERSION_HIGHEST,
        limit: LIMITS.rangesMax,
      });
      const last = truncated ? records.at(-1) : undefined;
      from = last && versionAfter(last.version);
      yield records;
    }
  }
}

function isAfter(a: Place, b: Place): boolean {
  return (a.arrival - b.arrival || a.ordinal - b.ordinal) > 0;
}

function marked(state: PartitionState, records: readonly { readonly version: Version }[]): CorruptVersions {
  const versions = records.map(({ version }) => version);
  for (const version of versions) state.damaged.add(version);
  return { partition: state.name, versions };
}
