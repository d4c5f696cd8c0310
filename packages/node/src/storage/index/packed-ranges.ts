/**
 * The index table of packed ranges. A range is either packed or stored as blocks, never both. Readers get the
 * same blocks either way: the hashes and lengths come from the log.
 */
import type { IndexRange } from '@mendlog/core';
import type { LogEntry } from '../log/log-entry.js';
import { packOf, READ_PACKS_MAX } from '../packs/addresses.js';
import {
  BLOCK_COUNTERS,
  type BlockOut,
  blockBytes,
  blockOf,
  IndexBlock,
  writeRecord,
  writeRun,
} from './index-block.js';
import type { IndexTables } from './index-tables.js';
import type { IndexWrites } from './index-writes.js';
import {
  addRuns,
  encodeRange,
  PackedRange,
  type PackedRun,
  RANGE_COUNTERS,
  rangeOf,
} from './packed-range.js';
import { blockLookup, blockOfKey, blocksBetween } from './table-keys.js';

/** What the index needs of the log. */
export interface PackedLog {
  /** Whether the entry is in a pack. */
  has(arrival: number): boolean;
  /** An entry with at least the intact records of this partition, valid until the next read. */
  entryOf(arrival: number, partitionId: number): LogEntry | undefined;
  /** The packed range with this counter has records that the log cannot provide. */
  onLost(partitionId: number, counter: number): void;
}

/** With `locations`, the log is not read, and hashes and lengths are meaningless. */
export type Detail = 'hashes' | 'locations';

/** Ranges examined per step. */
const STEP_RANGES = 8;

export class PackedRanges {
  readonly #tables: Pick<IndexTables, 'ranges' | 'blocks'>;
  readonly #log: PackedLog;

  constructor(tables: Pick<IndexTables, 'ranges' | 'blocks'>, log: PackedLog) {
    this.#tables = tables;
    this.#log = log;
  }

  /** Whether an entry is in a pack, or was lost with one. */
  isInPack(partitionId: number, arrival: number): boolean {
    return this.#log.has(arrival) || this.#log.entryOf(arrival, partitionId) === undefined;
  }

  get(partitionId: number, number: number): PackedRange | undefined {
    const value = this.#tables.ranges.getBinaryFast(blockLookup(partitionId, number));
    // A copy, because reading the log overwrites LMDB's buffer.
    return value && new PackedRange(number, Buffer.from(value));
  }

  /** The packed ranges that have any of these counters. */
  within(partitionId: number, { from, to }: IndexRange, descending = false): Iterable<PackedRange> {
    return this.#tables.ranges
      .getRange(blocksBetween(partitionId, rangeOf(from), rangeOf(to), descending))
      .map(({ key, value }) => new PackedRange(blockOfKey(key), value));
  }

  /** The bytes of an index block, if it is in a packed range and has records. */
  block(partitionId: number, block: number, detail: Detail): Buffer | undefined {
    const range = this.get(partitionId, rangeOf(block * BLOCK_COUNTERS));
    return range && this.expand(partitionId, range, block, detail);
  }

  expand(partitionId: number, range: PackedRange, block: number, detail: Detail): Buffer | undefined {
    const counters = { from: block * BLOCK_COUNTERS, to: (block + 1) * BLOCK_COUNTERS - 1 };
    const parts = range.runs(counters).map((run) => ({ run, ...offsetsIn(run, counters) }));
    if (parts.length === 0) return undefined;
    const bytes = Buffer.allocUnsafe(blockBytes(parts.reduce((sum, { from, to }) => sum + to - from, 0)));
    const out = { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), at: 0 };
    for (const { run, from, to } of parts) {
      if (detail === 'locations') {
        for (let i = from; i < to; i++) writeUnknown(out, run, i, 0);
        continue;
      }
      const entry = this.#log.entryOf(run.arrival, partitionId);
      const first = entry?.placeOf(run.ordinal + from);
      if (entry && first !== undefined && entry.placeOf(run.ordinal + to - 1) === first + to - from - 1) {
        writeRun(out, { arrival: run.arrival, entry, from: first, to: first + to - from });
        continue;
      }
      writeIncomplete(out, { run, from, to }, entry);
      this.#log.onLost(partitionId, run.counter);
    }
    return bytes;
  }

  /**
   * Packs some ranges that are ready: below the partition's head, with every record in a pack. `unpackedFrom`
   * has the counter at which each partition's search continues, and is updated.
   */
  pack(
    writes: IndexWrites,
    unpackedFrom: Map<number, number>,
    headOf: (partitionId: number) => number,
  ): void {
    let steps = 0;
    for (const [partitionId, counter] of unpackedFrom) {
      const open = rangeOf(headOf(partitionId));
      // The range before a record may have become ready by its arrival.
      let number = this.#nextUnpacked(partitionId, Math.max(0, rangeOf(counter) - 1), open);
      for (; number !== undefined; number = this.#nextUnpacked(partitionId, number + 1, open)) {
        if (steps++ >= STEP_RANGES) return void unpackedFrom.set(partitionId, (number + 1) * RANGE_COUNTERS);
        this.#packRange(writes, partitionId, number);
      }
      unpackedFrom.delete(partitionId);
    }
  }

  /** The first range from `least`, and below `end`, that has blocks. */
  #nextUnpacked(partitionId: number, least: number, end: number): number | undefined {
    if (least >= end) return undefined;
    const [key] = this.#tables.blocks.getKeys({ ...blocksOf(partitionId, least, end), limit: 1 });
    return key && rangeOf(blockOfKey(key) * BLOCK_COUNTERS);
  }

  #packRange(writes: IndexWrites, partitionId: number, number: number): void {
    const { blocks, ranges } = this.#tables;
    const runs: PackedRun[] = [];
    const keys: Buffer[] = [];
    const packs = new Set<number>();
    const isPacked = (arrival: number) =>
      packs.add(packOf(arrival)).size <= READ_PACKS_MAX && this.#log.has(arrival);
    for (const { key, value } of blocks.getRange(blocksOf(partitionId, number, number + 1))) {
      if (!addRuns(runs, new IndexBlock(value), isPacked)) return;
      keys.push(key);
    }
    const encoded = encodeRange(runs);
    if (encoded === undefined) return;
    for (const key of keys) writes.remove(blocks, key);
    writes.put(ranges, blockLookup(partitionId, number), encoded);
  }
}

/** The offsets in a run of its records with these counters. */
export function offsetsIn(
  { counter, records }: PackedRun,
  counters: IndexRange,
): { from: number; to: number } {
  return { from: Math.max(0, counters.from - counter), to: Math.min(records, counters.to - counter + 1) };
}

/** The scan of the blocks of the ranges from `first` up to `end`. */
function blocksOf(partitionId: number, first: number, end: number) {
  return blocksBetween(partitionId, blockOf(first * RANGE_COUNTERS), blockOf(end * RANGE_COUNTERS) - 1);
}

/** Records that the entry lacks get a zero hash, and share the bytes of the run that the others leave. */
function writeIncomplete(
  out: BlockOut,
  { run, from, to }: { run: PackedRun; from: number; to: number },
  entry: LogEntry | undefined,
): void {
  const { arrival } = run;
  const places = Array.from({ length: run.records }, (_, i) => entry?.placeOf(run.ordinal + i));
  const known = places.filter((place) => place !== undefined);
  const lostBytes = known.reduce((rest, place) => rest - (entry?.length(place) ?? 0), run.bytes);
  const lost = run.records - known.length;
  for (let i = from; i < to; i++) {
    const place = places[i];
    if (entry !== undefined && place !== undefined) {
      writeRun(out, { arrival, entry, from: place, to: place + 1 });
      continue;
    }
    const length = Math.floor(lostBytes / lost) + (i === places.indexOf(undefined) ? lostBytes % lost : 0);
    writeUnknown(out, run, i, length);
  }
}

function writeUnknown(out: BlockOut, run: PackedRun, offset: number, length: number): void {
  const { counter, origin, arrival, ordinal, hasKey } = run;
  writeRecord(out, {
    version: { counter: counter + offset, origin },
    arrival,
    ordinal: ordinal + offset,
    hasKey,
    length,
  });
}
