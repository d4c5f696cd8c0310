/**
 * A block holds records of one partition in arrival order. Its contents never change. Its row in the database lists
 * those records and marks the dead (removed) ones, so the records of a damaged or missing block are reported as corrupt
 * rather than absent.
 *
 * A record's "place" is its index within its block. Its "position" is its number in the arrival order of the store.
 */

import {
  ALL_COUNTERS,
  type ArrivalCursor,
  frameAppendKeyAt,
  frameHasKey,
  frameIsTombstone,
  type IndexRange,
  type TimeWindow,
  type Version,
} from '@mendlog/core';
import type { BlockFormat } from './block-encoding.ts';
import type { Frames } from './frames.ts';

export const RECORD_KINDS = ['plain', 'append', 'put', 'tombstone'] as const;
export type RecordKind = (typeof RECORD_KINDS)[number];

/** A run: records with consecutive counters and positions. `counter` and `origin` are those of its first record. */
export interface Run extends Version {
  /** The position of the first record in the arrival order of the whole store. */
  readonly position: number;
  readonly kind: RecordKind;
  records: number;
  /** Set if the run is a placeholder, which stands in for a record with no intact copy: the hash of that record. */
  readonly placeholder: Uint8Array | undefined;
}

export interface StoredBlock extends BlockFormat {
  /** The number of the segment file that holds the block, or IN_DATABASE. */
  readonly file: number;
  readonly offset: number;
}

export const IN_DATABASE = 0;

export interface Block {
  /**
   * The block's ID, unique in the store. It is at most the position of the block's first record, and above all
   * positions in the partition's previous block.
   */
  readonly id: number;
  readonly runs: Run[];
  records: number;
  frameBytes: number;
  /** A bitmap of the dead records, by index in the block. It may end after the last dead record. */
  dead: Uint8Array;
  deadRecords: number;
  /** The size of the dead records. This is an estimate, since records are trimmed without being read. */
  deadBytes: number;
  /**
   * Bounds on the records' write times, which stay known if the block's contents are lost. Undefined if unknown:
   * earlier releases neither write nor preserve this field.
   */
  written: TimeWindow | undefined;
  /**
   * The disk space that the block's records took before others were removed from between them, which can make them
   * compress worse. Undefined if none were: earlier releases neither write nor preserve this field.
   */
  formerBytes: number | undefined;
  /** The block's location and format on disk. Undefined until a checkpoint has written the block. */
  stored: StoredBlock | undefined;
}

/**
 * The location of a live record: its block, run and index in the block. It is valid until the block is rewritten, which
 * can happen only during an `await`.
 */
export interface Located extends Version {
  readonly block: Readonly<Block>;
  readonly run: Readonly<Run>;
  readonly place: number;
}

export const NONE_DEAD = new Uint8Array(0);

export function emptyBlock(id: number): Block {
  return {
    id,
    runs: [],
    records: 0,
    frameBytes: 0,
    dead: NONE_DEAD,
    deadRecords: 0,
    deadBytes: 0,
    written: undefined,
    formerBytes: undefined,
    stored: undefined,
  };
}

export function kindOfFrame(bytes: Uint8Array, start: number): RecordKind {
  if (!frameHasKey(bytes, start)) return 'plain';
  if (frameAppendKeyAt(bytes, start) > 0) return 'append';
  return frameIsTombstone(bytes, start) ? 'tombstone' : 'put';
}

export function hasPutKey({ kind }: Pick<Run, 'kind'>): boolean {
  return kind === 'put' || kind === 'tombstone';
}

export function partOfRun(run: Readonly<Run>, skipped: number, records: number): Run {
  const { counter, origin, position, kind, placeholder } = run;
  return { counter: counter + skipped, origin, position: position + skipped, kind, records, placeholder };
}

export function addRun(block: Block, run: Run, frameBytes: number): void {
  const last = block.runs.at(-1);
  block.records += run.records;
  block.frameBytes += frameBytes;
  const continues =
    last?.origin === run.origin &&
    last.kind === run.kind &&
    last.counter + last.records === run.counter &&
    last.position + last.records === run.position &&
    (last.placeholder ?? run.placeholder) === undefined;
  if (continues) last.records += run.records;
  else block.runs.push(run);
}

/**
 * Widens a block's write-time bounds to cover a record. Call it before the record is added. A placeholder makes the
 * bounds unknown, because it does not have the time of the record that it stands for.
 */
export function addWriteTime(block: Block, { placeholder }: Run, timeMs: number): void {
  const { written, records } = block;
  if (placeholder !== undefined) block.written = undefined;
  else if (records === 0) block.written = { fromMs: timeMs, toMs: timeMs };
  else if (written !== undefined && (timeMs < written.fromMs || timeMs > written.toMs))
    block.written = { fromMs: Math.min(written.fromMs, timeMs), toMs: Math.max(written.toMs, timeMs) };
}

export function mayBeWrittenIn({ written }: Readonly<Block>, { fromMs, toMs }: TimeWindow): boolean {
  return written === undefined || (written.fromMs <= toMs && written.toMs >= fromMs);
}

/**
 * Marks live records of a block as dead. `places` lists ranges of record indexes, as pairs of start and exclusive end.
 */
export function markDead(block: Block, places: readonly number[], meanBytes: number): void {
  if (places.some((place) => place > 8 * block.dead.length))
    block.dead = Buffer.concat([block.dead], Math.ceil(block.records / 8));
  const { dead } = block;
  for (let i = 0; i < places.length; i += 2)
    for (let place = places[i] as number; place < (places[i + 1] as number); place++)
      dead[place >> 3] = (dead[place >> 3] as number) | (1 << (place & 7));
  const records = countPlaces(places);
  block.deadRecords += records;
  block.deadBytes += records * meanBytes;
}

export function countPlaces(places: readonly number[]): number {
  return places.reduce((count, place, i) => (i % 2 === 0 ? count - place : count + place), 0);
}

export function isMostlyDead({ records, frameBytes, deadRecords, deadBytes }: Readonly<Block>): boolean {
  return 2 * deadRecords > records || 2 * deadBytes > frameBytes;
}

/** Adds the live records with these counters to `found`, in arrival order. */
export function liveRecords(
  block: Readonly<Block>,
  { from, to }: IndexRange = ALL_COUNTERS,
  found: Located[] = [],
): Located[] {
  const { runs, dead } = block;
  let first = 0;
  for (const run of runs) {
    const end = Math.min(run.records, to - run.counter + 1);
    for (let i = Math.max(0, from - run.counter); i < end; i++) {
      const place = first + i;
      if (!isDead(dead, place))
        found.push({ counter: run.counter + i, origin: run.origin, block, run, place });
    }
    first += run.records;
  }
  return found;
}

/**
 * Finds a block's live records in a counter range. Returns ranges of record indexes, as pairs of start and exclusive
 * end.
 */
export function livePlaces({ runs, dead }: Readonly<Block>, { from, to }: IndexRange): number[] {
  const places: number[] = [];
  const add = (start: number, end: number): void => {
    if (places.at(-1) === start) places[places.length - 1] = end;
    else places.push(start, end);
  };
  let first = 0;
  for (const { counter, records } of runs) {
    const end = first + Math.min(records, to - counter + 1);
    let place = first + Math.max(0, from - counter);
    for (; place < Math.min(end, 8 * dead.length); place++) if (!isDead(dead, place)) add(place, place + 1);
    if (place < end) add(place, end);
    first += records;
  }
  return places;
}

export function countersOf({ runs }: Readonly<Block>): IndexRange {
  return {
    from: Math.min(...runs.map(({ counter }) => counter)),
    to: Math.max(...runs.map(({ counter, records }) => counter + records - 1)),
  };
}

export function findInBlock(block: Readonly<Block>, { counter, origin }: Version): Located | undefined {
  let first = 0;
  for (const run of block.runs) {
    const place = first + (counter - run.counter);
    first += run.records;
    if (counter >= run.counter && place < first && run.origin === origin && !isDead(block.dead, place))
      return { counter, origin, block, run, place };
  }
  return undefined;
}

function isDead(dead: Uint8Array, place: number): boolean {
  return place >> 3 < dead.length && ((dead[place >> 3] as number) & (1 << (place & 7))) !== 0;
}

/** A copy of a block's row with another location. */
export function storedAt(block: Readonly<Block>, stored: StoredBlock): Block {
  const { id, runs, records, frameBytes, dead, deadRecords, deadBytes, written, formerBytes } = block;
  return { id, runs, records, frameBytes, dead, deadRecords, deadBytes, written, formerBytes, stored };
}

export function positionOf({ run, counter }: Located): number {
  return run.position + (counter - run.counter);
}

export function versionOf({ counter, origin }: Version): Version {
  return { counter, origin };
}

// A position numbers a record in the arrival order of its store. Positions are grouped into "arrivals" of up to 512
// records, and a tail cursor holds a position as an arrival number and an ordinal within it:
//
//   position = arrival * 512 + ordinal
//
// An arrival also ends at 32 KiB of frames. It therefore fits one log entry of the earlier store formats, and a cursor
// means the same after a migration.

export const ORDINALS = 512;
const ARRIVAL_BYTES_MAX = 32 * 1024;
/** The value that stands for an arrival's last ordinal (511) in a cursor. */
const END_OF_ARRIVAL = 0xffff;

export interface PositionCounter {
  /**
   * The next unused position. Every journaled record takes a position, stored or not, so that a replay cannot shift
   * them.
   */
  nextPosition: number;
  /** The total frame size of the current arrival. */
  arrivalBytes: number;
}

/** Assigns a position to each frame and advances the counter. Uses the next unused positions, unless `given` is set. */
export function takePositions(
  counter: PositionCounter,
  { ends }: Frames,
  given?: readonly number[],
): readonly number[] {
  if (given !== undefined) {
    counter.nextPosition = Math.max(counter.nextPosition, (given.at(-1) ?? 0) + 1);
    return given;
  }
  const positions: number[] = [];
  let { nextPosition, arrivalBytes } = counter;
  for (let i = 0, start = 0; i < ends.length; start = ends[i++] as number) {
    const bytes = (ends[i] as number) - start;
    if (arrivalBytes + bytes > ARRIVAL_BYTES_MAX)
      nextPosition = Math.ceil(nextPosition / ORDINALS) * ORDINALS;
    arrivalBytes = nextPosition % ORDINALS === 0 ? bytes : arrivalBytes + bytes;
    positions.push(nextPosition++);
  }
  counter.nextPosition = nextPosition;
  counter.arrivalBytes = arrivalBytes;
  return positions;
}

export function arrivalAt(position: number): number {
  return Math.floor(position / ORDINALS);
}

export function cursorAt(storeId: string, position: number): ArrivalCursor {
  const ordinal = position % ORDINALS;
  return {
    storeId,
    arrival: arrivalAt(position),
    ordinal: ordinal === ORDINALS - 1 ? END_OF_ARRIVAL : ordinal,
  };
}

export function positionOfCursor({ arrival, ordinal }: ArrivalCursor): number {
  return arrival * ORDINALS + Math.min(ordinal, ORDINALS - 1);
}
