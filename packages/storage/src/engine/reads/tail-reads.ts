/**
 * Reads records in arrival order. Each partition's blocks are sorted in that order, so tailing one partition never
 * reads the blocks of another.
 */

import {
  type CorruptVersions,
  checkCursor,
  type IndexRange,
  LIMITS,
  MendlogError,
  type TailPage,
  type TailRange,
} from '@mendlog/core';
import {
  type Block,
  cursorAt,
  type Located,
  liveRecords,
  positionOf,
  positionOfCursor,
  versionOf,
} from '../blocks/block.ts';
import { copyFrames } from '../blocks/frames.ts';
import { overlapOf } from '../indexes/digest-tree.ts';
import { findRecord, frameOf, markCorrupt } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import type { StoreState } from '../indexes/store-state.ts';

interface Arrival {
  readonly partition: Partition;
  readonly record: Located;
  readonly position: number;
}

/** The blocks of a partition that one page looks at, if they have none of the wanted records. */
const BLOCKS_MAX = 4096;

export function readTail(state: StoreState, storeId: string, range: TailRange): TailPage {
  const { after, recordsMax, bytesMax } = range;
  checkCursor(storeId, after);
  let position = after === undefined ? 0 : positionOfCursor(after);
  if (position >= state.row.nextPosition)
    throw new MendlogError(
      'BAD_REQUEST',
      `the cursor is beyond the end of store ${storeId}, which may have been rolled back`,
    );
  // Collect one record more than fits the page, to tell whether this page is the last.
  const { arrivals, searchedTo } = firstArrivals(
    state,
    { ...range, recordsMax: recordsMax + 1 },
    position + 1,
  );
  const intact: Arrival[] = [];
  const corrupt: Arrival[] = [];
  const frames: Uint8Array[] = [];
  let bytes = 0;
  for (const arrival of arrivals.slice(0, recordsMax)) {
    if (frames.length > 0 && bytes >= bytesMax) break;
    const frame = frameOf(arrival.partition, arrival.record, 'scan');
    position = arrival.position;
    (frame === undefined ? corrupt : intact).push(arrival);
    if (frame !== undefined) frames.push(frame);
    bytes += frame?.length ?? 0;
  }
  const copies = copyFrames(frames);
  const records = intact.map(({ partition, position: own }, i) => {
    const { arrival, ordinal } = cursorAt(storeId, own);
    return { partition: partition.row.name, frame: copies[i] as Uint8Array, arrival, ordinal };
  });
  const isAllRead = intact.length + corrupt.length === arrivals.length;
  const cursor = cursorAt(
    storeId,
    isAllRead ? Math.max(position, searchedTo ?? state.row.lastPosition) : position,
  );
  const page = { records, atEnd: isAllRead && searchedTo === undefined, cursor };
  return corrupt.length === 0
    ? page
    : { ...page, unreadable: { [Symbol.iterator]: () => stillHeld(corrupt) } };
}

/** Finds the first records from a position on. `searchedTo` is set if it has stopped at BLOCKS_MAX. */
function firstArrivals(
  state: StoreState,
  { partitions, recordsMax, counterMax = Number.MAX_SAFE_INTEGER }: TailRange,
  from: number,
): { readonly arrivals: Arrival[]; readonly searchedTo: number | undefined } {
  let found: Arrival[] = [];
  let horizon = Number.MAX_SAFE_INTEGER;
  let searchedTo: number | undefined;
  const keepFirst = (): void => {
    found = found.filter(({ position }) => position <= horizon);
    found = found.sort((a, b) => a.position - b.position).slice(0, recordsMax);
    horizon = found[recordsMax - 1]?.position ?? horizon;
  };
  for (const name of partitions ??
    state.partitionsById.values().flatMap(({ row }) => (row.isDiscarded ? [] : [row.name]))) {
    const partition = state.partitions.get(name);
    if (partition === undefined || partition.row.lastPosition < from) continue;
    const before = found.length;
    let blocks = 0;
    for (const block of blocksAfter(partition, from - 1)) {
      if (block.id <= horizon && ++blocks > BLOCKS_MAX) searchedTo = horizon = block.id - 1;
      if (block.id > horizon) break;
      const counters = overlapOf(countersAt(partition, block, { from, to: horizon }), {
        from: 0,
        to: counterMax,
      });
      for (const record of liveRecords(block, counters)) {
        const position = positionOf(record);
        if (position >= from && position <= horizon) found.push({ partition, record, position });
      }
      if (found.length - before >= recordsMax) break;
    }
    if (found.length >= 2 * recordsMax) keepFirst();
  }
  keepFirst();
  return { arrivals: found, searchedTo };
}

function* blocksAfter(partition: Partition, position: number): Generator<Readonly<Block>> {
  const { blocks, storage } = partition;
  const open = storage.memtable.openBlock(partition);
  if (open !== undefined && open.id <= position + 1) yield open;
  else for (const [, block] of blocks.entries(blocks.keys(position + 1, 1, -1)[0] ?? 0)) yield block;
}

/** Bounds the counters of the records at these positions, so that a live tail looks only at the new ones. */
function countersAt({ visible }: Partition, { runs }: Readonly<Block>, positions: IndexRange): IndexRange {
  let [from, to] = [Number.POSITIVE_INFINITY, 0];
  for (const { counter, position, records } of runs) {
    if (position + records <= positions.from || position > positions.to) continue;
    from = Math.min(from, counter + Math.max(0, positions.from - position));
    to = Math.max(to, counter + Math.min(records - 1, positions.to - position));
  }
  return overlapOf(visible, { from, to });
}

/**
 * Yields the corrupt records that a tail has skipped and that are still at the same position, and marks them as
 * corrupt. A record that was repaired meanwhile has a new position, where the tail will find it.
 */
function* stillHeld(corrupt: readonly Arrival[]): Generator<CorruptVersions> {
  for (const partition of new Set(corrupt.map((one) => one.partition))) {
    const own = corrupt.filter((one) => one.partition === partition);
    for (let at = 0; at < own.length; at += LIMITS.rangesMax) {
      const versions = own.slice(at, at + LIMITS.rangesMax).flatMap(({ record, position }) => {
        const held = findRecord(partition, record);
        return held !== undefined && positionOf(held) === position ? [versionOf(held)] : [];
      });
      for (const version of versions) markCorrupt(partition, version);
      if (versions.length > 0) yield { partition: partition.row.name, versions };
    }
  }
}
