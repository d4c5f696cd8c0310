/**
 * Reads records in the order in which they arrived at this store, using only the arrival log.
 *
 * A page says which records it could not read. Once another replica has repaired them, they arrive again.
 */

import {
  type ArrivalCursor,
  checkCursor,
  type DigestKernel,
  KEY_BYTES,
  MendlogError,
  TAG_BYTES,
  type TailPage,
  type TailRange,
  type TailRecord,
} from '@mendlog/core';
import type { ArrivalLog } from '../log/arrival-log.js';
import { recordAt } from '../log/located-record.js';
import type { LogEntry } from '../log/log-entry.js';
import { packOf, READ_PACKS_MAX } from '../packs/addresses.js';
import type { PartitionState } from '../partition-state.js';
import type { Partitions } from '../partitions.js';
import { type RecordLookup, UnreadableRecords } from './unreadable-records.js';

/** Maximum entries scanned per page, however few of their records match. */
const ENTRIES_MAX = 1024;
const ORDINAL_HIGHEST = 2 ** 16 - 1;

interface TailReaderOptions extends RecordLookup {
  readonly storeId: () => string;
  readonly log: ArrivalLog;
  readonly kernel: DigestKernel;
  readonly partitions: Pick<Partitions, 'byId' | 'get' | 'logged'>;
}

/** A record whose frame is not verified yet. */
interface Found {
  readonly state: PartitionState;
  readonly arrival: number;
  readonly entry: LogEntry;
  readonly place: number;
}

export class TailReader {
  readonly #options: TailReaderOptions;

  constructor(options: TailReaderOptions) {
    this.#options = options;
  }

  /** The cursor after all records up to arrival `flushed`. */
  end(flushed: number): ArrivalCursor {
    return { storeId: this.#options.storeId(), arrival: flushed, ordinal: ORDINAL_HIGHEST };
  }

  /** Reads a page, up to arrival `flushed`. */
  page(range: TailRange, flushed: number): TailPage {
    const { after, partitions, recordsMax, bytesMax } = range;
    const storeId = this.#options.storeId();
    checkCursor(storeId, after);
    if (after !== undefined && after.arrival > flushed)
      throw new MendlogError(
        'BAD_REQUEST',
        `the cursor is beyond the end of store ${storeId}, which may have been rolled back`,
      );
    const start = after ?? { storeId, arrival: 0, ordinal: 0 };
    let cursor: ArrivalCursor = start;
    const found: Found[] = [];
    let bytes = 0;
    let entries = 0;
    const packs = new Set<number>();
    const unreadable = new UnreadableRecords(this.#options);
    const page = (atEnd: boolean): TailPage => {
      const read = { records: this.#intactRecords(found, unreadable), cursor, atEnd };
      if (unreadable.isEmpty) return read;
      return { ...read, unreadable: unreadable.between(start, cursor, this.#statesOf(partitions)) };
    };
    for (const { arrival, entry, hasLoss } of this.#entries(start.arrival, range)) {
      if (arrival > flushed) break;
      if (++entries > ENTRIES_MAX || packs.add(packOf(arrival)).size > READ_PACKS_MAX) return page(false);
      if (hasLoss && (arrival > start.arrival || start.ordinal < ORDINAL_HIGHEST))
        unreadable.addEntry(arrival, entry);
      // It has no wanted record, or is corrupt.
      if (entry === undefined) {
        cursor = { storeId, arrival, ordinal: ORDINAL_HIGHEST };
        continue;
      }
      for (const { partitionId, from, to } of entry.groups()) {
        const state = this.#options.partitions.byId(partitionId);
        if (state === undefined) continue;
        if (partitions?.has(state.name) === false) {
          const ordinal = to > from ? entry.ordinal(to - 1) : -1;
          if (ordinal > (arrival === start.arrival ? start.ordinal : -1))
            cursor = { storeId, arrival, ordinal };
          continue;
        }
        for (let place = from; place < to; place++) {
          const ordinal = entry.ordinal(place);
          if (arrival === start.arrival && ordinal <= start.ordinal) continue;
          if (found.length >= recordsMax || (found.length > 0 && bytes >= bytesMax)) return page(false);
          cursor = { storeId, arrival, ordinal };
          if (entry.counter(place) <= state.trimmedTo) continue;
          if (entry.counter(place) <= state.purgedTo && state.isPurged(recordAt({ arrival, entry }, place)))
            continue;
          found.push({ state, arrival, entry, place });
          bytes += entry.length(place);
        }
      }
      if (hasLoss) cursor = { storeId, arrival, ordinal: ORDINAL_HIGHEST };
    }
    return page(true);
  }

  #statesOf(names: TailRange['partitions']): PartitionState[] {
    const { partitions } = this.#options;
    return names === undefined
      ? partitions.logged()
      : [...names].flatMap((name) => partitions.get(name) ?? []);
  }

  /** The entries from arrival `first` on, or the listed ones that still exist. */
  *#entries(first: number, { arrivals, partitions }: TailRange): ReturnType<ArrivalLog['after']> {
    const { log } = this.#options;
    const ids = partitions && this.#statesOf(partitions).map(({ id }) => id);
    if (arrivals === undefined) yield* log.after(Math.max(first - 1, 0), ids);
    for (const arrival of arrivals ?? []) {
      const [found] = log.after(arrival - 1, ids);
      if (found?.arrival === arrival) yield found;
    }
  }

  /** Returns copies of the intact frames, and marks the others as corrupt. */
  #intactRecords(found: readonly Found[], unreadable: UnreadableRecords): TailPage['records'] {
    const keys = new Uint8Array(found.length * KEY_BYTES);
    const bytes = new Uint8Array(found.reduce((sum, { entry, place }) => sum + entry.length(place), 0));
    const ends = new Uint32Array(found.length);
    let end = 0;
    const one = new Uint32Array(found.length);
    for (let i = 0; i < found.length; i++) {
      const { state, entry, place } = found[i] as Found;
      one[i] = i + 1;
      keys.set(state.tagKey, i * KEY_BYTES);
      bytes.set(entry.frame(place), end);
      end += entry.length(place);
      ends[i] = end;
    }
    const tags = new Uint8Array(found.length * TAG_BYTES);
    const tagView = new DataView(tags.buffer);
    this.#options.kernel.groupTags(keys, one, bytes, ends, tags);
    const records: TailRecord[] = [];
    for (let i = 0; i < found.length; i++) {
      const { state, arrival, entry, place } = found[i] as Found;
      if (entry.hasTag(place, tagView, i * TAG_BYTES)) {
        const frame = bytes.subarray((ends[i] as number) - entry.length(place), ends[i]);
        records.push({ partition: state.name, frame, arrival, ordinal: entry.ordinal(place) });
      } else unreadable.addFrame(state, entry.version(place), arrival);
    }
    return records;
  }
}
