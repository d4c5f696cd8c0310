/**
 * Reads records in the order in which they arrived at this store, using only the arrival log.
 *
 * A corrupt record is skipped and marked. When another replica repairs it, it arrives again and is read then.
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

/** Maximum entries scanned per page, however few of their records match. */
const ENTRIES_MAX = 1024;
const ORDINAL_HIGHEST = 2 ** 16 - 1;

interface TailReaderOptions {
  readonly storeId: () => string;
  readonly log: ArrivalLog;
  readonly kernel: DigestKernel;
  readonly partitions: Pick<Partitions, 'byId' | 'get' | 'logged'>;
  /** These partitions may have records in the corrupt part of a pack. */
  readonly onCorruptPack: (pack: number, states: readonly PartitionState[]) => void;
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
    let corruptPack: number | undefined;
    for (const { arrival, entry, hasLoss } of this.#entries(start.arrival, range)) {
      if (arrival > flushed) break;
      if (hasLoss && corruptPack !== packOf(arrival)) {
        corruptPack = packOf(arrival);
        this.#options.onCorruptPack(corruptPack, this.#statesOf(partitions));
      }
      if (++entries > ENTRIES_MAX || packs.add(packOf(arrival)).size > READ_PACKS_MAX)
        return { records: this.#intactRecords(found), cursor, atEnd: false };
      // It has no wanted record, or is corrupt. Its records arrive again when another replica repairs them.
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
          if (found.length >= recordsMax || (found.length > 0 && bytes >= bytesMax))
            return { records: this.#intactRecords(found), cursor, atEnd: false };
          cursor = { storeId, arrival, ordinal };
          if (entry.counter(place) <= state.trimmedTo) continue;
          if (entry.counter(place) <= state.purgedTo && state.isPurged(recordAt({ arrival, entry }, place)))
            continue;
          found.push({ state, arrival, entry, place });
          bytes += entry.length(place);
        }
      }
    }
    return { records: this.#intactRecords(found), cursor, atEnd: true };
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
  #intactRecords(found: readonly Found[]): TailPage['records'] {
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
      } else state.damaged.add(entry.version(place));
    }
    return records;
  }
}
