/** Reads the pages of a reader from this replica's store. */
import {
  type ArrivalCursor,
  compareVersions,
  frameCounter,
  frameIsEraser,
  frameTimeMs,
  frameVersion,
  isSerialPartition,
  LIMITS,
  ORIGIN_HIGHEST,
  type Store,
  VERSION_LOWEST,
  type Version,
  type VersionRange,
  versionAfter,
  versionBefore,
} from '@mendlog/core';
import { type Cursor, isSameUnit } from '@mendlog/transport/tail';

export interface FreshPage {
  readonly frames: readonly Uint8Array[];
  /** The page has all intact records up to this counter. */
  readonly to: number;
  readonly corrupt: readonly Version[];
}

export interface LatePage {
  readonly frames: readonly Uint8Array[];
  /** The position after each frame. */
  readonly positions: readonly (readonly [arrival: number, ordinal: number])[];
  readonly end: ArrivalCursor;
  readonly atEnd: boolean;
  readonly corrupt: readonly Version[];
}

/** The size of one subscription item: well below the flow-control window, so that several are in flight. */
const PAGE = { recordsMax: 1000, bytesMax: 128 * 1024 };
/** The most that is added to a page to complete a counter, or on each side of a late record to complete its write. */
const UNIT = { records: LIMITS.batchRecordsMax, bytes: LIMITS.messageBytesMax / 3 };

export function versionOf({ counter, origin = ORIGIN_HIGHEST }: Cursor): Version {
  return { counter, origin };
}

/** Reads the records above a version, up to the bound. A page never ends within a counter. */
export function readFresh(store: Store, partition: string, after: Version, bound: number): FreshPage {
  const rest = (version: Version, counter: number, limit: number): VersionRange => ({
    from: versionAfter(version) ?? version,
    to: { counter, origin: ORIGIN_HIGHEST },
    limit,
  });
  const page = store.readRange(partition, rest(after, bound, PAGE.recordsMax), PAGE.bytesMax);
  let [frames, to] = [page.frames, bound];
  const last = frames.at(-1);
  if (page.truncated && last !== undefined) {
    to = frameCounter(last);
    frames = frames.concat(
      store.readRange(partition, rest(frameVersion(last), to, UNIT.records), UNIT.bytes).frames,
    );
  }
  // Reading has marked the corrupt records.
  const corrupt = corruptWithin(store, partition, rest(after, to, LIMITS.rangesMax));
  if (corrupt.length > LIMITS.rangesMax) to = (corrupt[LIMITS.rangesMax - 1] as Version).counter;
  return {
    frames: frames.filter((frame) => !frameIsEraser(frame) && frameCounter(frame) <= to),
    to,
    corrupt: corrupt.filter(({ counter }) => counter <= to),
  };
}

/** Reads the records that have arrived after a position and are not above a version. */
export function readLate(store: Store, partition: string, after: ArrivalCursor, upTo: Version): LatePage {
  const isLate = (version: Version): boolean => compareVersions(version, upTo) <= 0;
  const page = store.tail({ ...PAGE, after, partitions: new Set([partition]), counterMax: upTo.counter });
  const late = page.records.filter(({ frame }) => isLate(frameVersion(frame)) && !frameIsEraser(frame));
  const corrupt = [...(page.unreadable ?? [])].flatMap(({ versions }) => versions.filter(isLate));
  const read = { end: page.cursor, atEnd: page.atEnd, corrupt };
  if (!isSerialPartition(partition) || late.length === 0)
    return {
      ...read,
      frames: late.map(({ frame }) => frame),
      positions: late.map((one) => [one.arrival, one.ordinal]),
    };
  // Each late record of a serial partition comes with the rest of its write.
  const frames: Uint8Array[] = [];
  let bytes = 0;
  for (const [i, { frame }] of late.entries()) {
    const before = late[i - 1];
    if (frames.some((other) => frameCounter(other) === frameCounter(frame))) continue;
    if (before !== undefined && bytes >= PAGE.bytesMax) {
      Object.assign(read, {
        end: { ...after, arrival: before.arrival, ordinal: before.ordinal },
        atEnd: false,
      });
      break;
    }
    const unit = wholeUnit(store, partition, frame, upTo);
    frames.push(...unit);
    bytes += unit.reduce((sum, { length }) => sum + length, 0);
  }
  return { ...read, frames, positions: frames.map(() => [after.arrival, after.ordinal]) };
}

/**
 * Returns a counter up to which all records were written before a time, and at most `highest`. It is below the corrupt
 * records whose time is in doubt. It yields between reads.
 */
export function* counterBefore(
  store: Store,
  partition: string,
  fromMs: number,
  highest: number,
): Generator<void, number> {
  const time = { fromMs, toMs: Number.MAX_SAFE_INTEGER };
  for (let from = 0; ; yield) {
    const [counters] = store.timeRanges(partition, time, { from, limit: 1 }).ranges;
    const start = Math.max(from, counters?.from ?? Number.POSITIVE_INFINITY);
    if (counters === undefined || start > highest) return highest;
    const to = Math.min(counters.to, highest);
    const page = readFresh(store, partition, { counter: Math.max(0, start - 1), origin: ORIGIN_HIGHEST }, to);
    const first = page.frames.find((frame) => frameTimeMs(frame) >= fromMs);
    const older = page.frames.findLast(
      (frame) => frameCounter(frame) < (first ? frameCounter(first) : Infinity),
    );
    const doubtful = page.corrupt.find(({ counter }) => counter > (older ? frameCounter(older) : 0));
    const lowest = Math.min(first ? frameCounter(first) : Infinity, doubtful?.counter ?? Infinity);
    if (Number.isFinite(lowest)) return lowest - 1;
    from = page.to + 1;
  }
}

function wholeUnit(store: Store, partition: string, frame: Uint8Array, upTo: Version): Uint8Array[] {
  const [version, limit] = [frameVersion(frame), UNIT.records];
  const below = { from: VERSION_LOWEST, to: versionBefore(version) ?? version, limit, descending: true };
  const above = { from: versionAfter(version) ?? version, to: upTo, limit };
  const unit = [
    ...restOfUnit(store, partition, frame, below).reverse(),
    frame,
    ...restOfUnit(store, partition, frame, above),
  ];
  return unit.filter((one) => !frameIsEraser(one));
}

/** Reads a range for as long as its records are of the same write as the frame. */
function restOfUnit(store: Store, partition: string, frame: Uint8Array, range: VersionRange): Uint8Array[] {
  if (compareVersions(range.from, range.to) > 0) return [];
  for (let limit = 16; ; limit *= 16) {
    const { frames, truncated } = store.readRange(
      partition,
      { ...range, limit: Math.min(limit, range.limit) },
      UNIT.bytes,
    );
    const end = frames.findIndex((other) => !isSameUnit(other, frame));
    if (end >= 0 || !truncated || limit >= range.limit) return frames.slice(0, end < 0 ? undefined : end);
  }
}

/** The records of a range that are marked as corrupt, ascending. It stops soon after the range's limit. */
function corruptWithin(store: Store, partition: string, { from, to, limit }: VersionRange): Version[] {
  const found: Version[] = [];
  const blocks = store.integrity
    .damagedBlocks()
    .filter((block) => block.partition === partition && block.counters.to >= from.counter)
    .sort((a, b) => a.counters.from - b.counters.from);
  let highest = to.counter;
  for (const block of blocks) {
    if (block.counters.from > highest) break;
    for (const version of block.versions())
      if (compareVersions(version, from) >= 0 && version.counter <= to.counter) found.push(version);
    highest = Math.min(highest, found.sort(compareVersions)[limit]?.counter ?? highest);
  }
  return found;
}
