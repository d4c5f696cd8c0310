/** Batches record hashes to add to or subtract from digest rows, for one kernel call per level. */
import { DIGEST_LAYOUT, type DigestKernel, ROW_BYTES, rowSpan, TAG_BYTES } from '@mendlog/core';
import { copy16, copyBytes } from '../bytes/copy-bytes.js';
import type { Run } from '../log/located-record.js';

interface SignedTag {
  readonly bytes: Uint8Array;
  readonly at: number;
  /** -1 subtracts the hash. */
  readonly sign: 1 | -1;
  /** The record's timestamp, if the rows should track it. */
  readonly timeMs?: number;
}

/** Packed record hashes, each with the position of its counter in `RowChanges`. */
class TagList {
  #places: Uint32Array;
  #tags: Uint8Array;
  #view: DataView;
  #count = 0;

  constructor(capacity: number) {
    this.#places = new Uint32Array(capacity);
    this.#tags = new Uint8Array(capacity * TAG_BYTES);
    this.#view = new DataView(this.#tags.buffer);
  }

  add(from: DataView, at: number, place: number): void {
    if (this.#count === this.#places.length) this.#grow();
    copy16(this.#view, this.#count * TAG_BYTES, from, at);
    this.#places[this.#count++] = place;
  }

  apply(kernel: DigestKernel, rows: Uint8Array, { rowOf, sign }: { rowOf: Uint32Array; sign: 1 | -1 }): void {
    const count = this.#count;
    if (count === 0) return;
    // If all hashes have the same sign, their positions are 0, 1, 2, ...
    const rowOfTag =
      count === rowOf.length ? rowOf : this.#places.slice(0, count).map((place) => rowOf[place] as number);
    kernel.addTags(rows, rowOfTag, this.#tags.subarray(0, count * TAG_BYTES), sign);
  }

  #grow(): void {
    const capacity = Math.max(4, 2 * this.#places.length);
    const [places, tags] = [this.#places, this.#tags];
    this.#places = new Uint32Array(capacity);
    this.#places.set(places);
    this.#tags = new Uint8Array(capacity * TAG_BYTES);
    this.#tags.set(tags);
    this.#view = new DataView(this.#tags.buffer);
  }
}

/** The changed rows, packed in `rows`, with the partition and index of each. */
export interface ChangedRows {
  readonly rows: Uint8Array;
  readonly partitionIds: readonly number[];
  readonly indexes: readonly number[];
  /** The time window of the records added to each row. It ends before it begins if no time is known. */
  readonly fromMs: readonly number[];
  readonly toMs: readonly number[];
}

type ReadRow = (partitionId: number, index: number, out: Uint8Array) => void;

/** A row span that covers every counter. */
const ALL_COUNTERS = 2 ** 53;

const scratch = new Uint8Array(TAG_BYTES);
const scratchView = new DataView(scratch.buffer);

export class RowChanges {
  #partitionIds: Float64Array;
  #counters: Float64Array;
  #times: Float64Array;
  #count = 0;
  readonly #in: TagList;
  readonly #out = new TagList(0);

  /** `capacity` is the expected number of added records. */
  constructor(capacity = 4) {
    this.#partitionIds = new Float64Array(capacity);
    this.#counters = new Float64Array(capacity);
    this.#times = new Float64Array(capacity);
    this.#in = new TagList(capacity);
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** Calls must ascend by partition, then by counter. The hash starts at `at` in `bytes`. */
  add(partitionId: number, counter: number, { bytes, at, sign, timeMs = Number.NaN }: SignedTag): void {
    // Accessing a small array's `buffer` would make V8 allocate one.
    copyBytes(scratch, 0, { from: bytes, start: at, length: TAG_BYTES });
    (sign === 1 ? this.#in : this.#out).add(scratchView, 0, this.#count);
    this.#note(partitionId, counter, timeMs);
  }

  /** Like add(), for a run of new records and their timestamps. */
  addRun(partitionId: number, { entry, from, to, timeMs }: Run): void {
    const { view } = entry;
    for (let place = from; place < to; place++) {
      this.#in.add(view, entry.tagAt(place), this.#count);
      // Avoid reading the frame if the time is known: by now each read is a CPU cache miss.
      this.#note(partitionId, entry.counter(place), timeMs ?? entry.timeMs(place));
    }
  }

  /** Computes the changed rows of one level. `before` writes a row's old value into 24 zeroed bytes. */
  level(kernel: DigestKernel, level: number, before: ReadRow): ChangedRows {
    return this.#changed(kernel, rowSpan(level), before);
  }

  /** Computes one row per partition, covering all its counters. Counters need not ascend here. */
  roots(kernel: DigestKernel, before: (partitionId: number, out: Uint8Array) => void): ChangedRows {
    return this.#changed(kernel, ALL_COUNTERS, (partitionId, _, out) => before(partitionId, out));
  }

  #note(partitionId: number, counter: number, timeMs: number): void {
    if (this.#count === this.#counters.length) {
      this.#partitionIds = grown(this.#partitionIds);
      this.#counters = grown(this.#counters);
      this.#times = grown(this.#times);
    }
    this.#partitionIds[this.#count] = partitionId;
    this.#counters[this.#count] = counter;
    this.#times[this.#count] = timeMs;
    this.#count++;
  }

  #changed(kernel: DigestKernel, span: number, before: ReadRow): ChangedRows {
    const partitionIds: number[] = [];
    const indexes: number[] = [];
    const fromMs: number[] = [];
    const toMs: number[] = [];
    const rowOf = new Uint32Array(this.#count);
    let row = -1;
    let lastPartition = -1;
    let lastIndex = -1;
    for (let i = 0; i < rowOf.length; i++) {
      const partitionId = this.#partitionIds[i] as number;
      const index = Math.floor((this.#counters[i] as number) / span);
      const timeMs = this.#times[i] as number;
      if (partitionId !== lastPartition || index !== lastIndex) {
        partitionIds.push(partitionId);
        indexes.push(index);
        fromMs.push(Number.POSITIVE_INFINITY);
        toMs.push(Number.NEGATIVE_INFINITY);
        lastPartition = partitionId;
        lastIndex = index;
        row++;
      }
      rowOf[i] = row;
      if (timeMs < (fromMs[row] as number)) fromMs[row] = timeMs;
      if (timeMs > (toMs[row] as number)) toMs[row] = timeMs;
    }
    const rows = new Uint8Array(indexes.length * ROW_BYTES);
    for (let i = 0; i < indexes.length; i++) {
      const out = rows.subarray(i * ROW_BYTES, (i + 1) * ROW_BYTES);
      before(partitionIds[i] as number, indexes[i] as number, out);
    }
    // Add first: a record that one batch both adds and replaces must be added before it is subtracted.
    this.#in.apply(kernel, rows, { rowOf, sign: 1 });
    this.#out.apply(kernel, rows, { rowOf, sign: -1 });
    return { rows, partitionIds, indexes, fromMs, toMs };
  }
}

function grown(column: Float64Array): Float64Array {
  const more = new Float64Array(Math.max(4, 2 * column.length));
  more.set(column);
  return more;
}

/** The value of a missing row. */
export const EMPTY_ROW = new Uint8Array(ROW_BYTES);

export const DIGEST_LEVELS = Array.from({ length: DIGEST_LAYOUT.levels }, (_, level) => level);
