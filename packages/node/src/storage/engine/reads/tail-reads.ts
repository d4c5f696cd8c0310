/** Reads in arrival order. A partition's blocks ascend in it, so a tail never reads those of other partitions. */

import {
  type ArrivalCursor,
  type CorruptVersions,
  checkCursor,
  type IndexRange,
  LIMITS,
  type TailPage,
  type TailRange,
} from '@mendlog/core';
import { type Block, type Located, liveRecords, positionOf, versionOf } from '../blocks/block.js';
import { copyFrames } from '../encoding/frames.js';
import { overlapOf } from '../index/digest-tree.js';
import type { Partition } from '../index/partition.js';
import { findRecord, frameOf } from '../index/records.js';
import type { StoreState } from '../index/store-state.js';

/** A cursor has a position in two parts. */
const ORDINALS = 65_536;

interface Arrival {
  readonly partition: Partition;
  readonly record: Located;
  readonly position: number;
}

export function cursorAt(storeId: string, position: number): ArrivalCursor {
  return { storeId, arrival: Math.floor(position / ORDINALS), ordinal: position % ORDINALS };
}

export function readTail(state: StoreState, storeId: string, range: TailRange): TailPage {
  const { after, recordsMax, bytesMax } = range;
  checkCursor(storeId, after);
  let position = after === undefined ? 0 : after.arrival * ORDINALS + after.ordinal;
  const arrivals = nextArrivals(state, range, position);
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
  const atEnd = intact.length + corrupt.length === arrivals.length;
  const page = {
    records,
    atEnd,
    cursor: cursorAt(storeId, atEnd ? Math.max(position, state.row.lastPosition) : position),
  };
  return corrupt.length === 0
    ? page
    : { ...page, unreadable: { [Symbol.iterator]: () => stillHeld(corrupt) } };
}

/** One more than a page, to tell whether it is the last. */
function nextArrivals(state: StoreState, { partitions, recordsMax }: TailRange, after: number): Arrival[] {
  let found: Arrival[] = [];
  for (const name of partitions ?? state.partitions.keys()) {
    const partition = state.partitions.get(name);
    if (partition === undefined || partition.row.lastPosition <= after) continue;
    const [before, horizon] = [found.length, found[recordsMax]?.position ?? Number.POSITIVE_INFINITY];
    for (const block of blocksAfter(partition, after)) {
      if (block.id > horizon) break;
      for (const record of liveRecords(block, countersAfter(partition, block, after))) {
        const position = positionOf(record);
        if (position > after && position < horizon) found.push({ partition, record, position });
      }
      if (found.length - before > recordsMax) break;
    }
    if (before > 0 && found.length > before)
      found = found.sort((a, b) => a.position - b.position).slice(0, recordsMax + 1);
  }
  return found;
}

function* blocksAfter(partition: Partition, position: number): Generator<Readonly<Block>> {
  const { blocks, storage } = partition;
  const open = storage.memtable.openBlock(partition);
  if (open !== undefined && open.id <= position + 1) yield open;
  else for (const [, block] of blocks.entries(blocks.keys(position + 1, 1, -1)[0] ?? 0)) yield block;
}

/** Bounds the counters of the records after a position, so that a live tail looks only at the new ones. */
function countersAfter({ visible }: Partition, { runs }: Readonly<Block>, after: number): IndexRange {
  let from = Number.POSITIVE_INFINITY;
  for (const { counter, position, records } of runs)
    if (position + records > after + 1) from = Math.min(from, counter + Math.max(0, after + 1 - position));
  return overlapOf(visible, { from, to: visible.to });
}

/** A record that was repaired meanwhile has a new position, where the tail will find it. */
function* stillHeld(corrupt: readonly Arrival[]): Generator<CorruptVersions> {
  for (const partition of new Set(corrupt.map((one) => one.partition))) {
    const own = corrupt.filter((one) => one.partition === partition);
    for (let at = 0; at < own.length; at += LIMITS.rangesMax) {
      const versions = own.slice(at, at + LIMITS.rangesMax).flatMap(({ record, position }) => {
        const held = findRecord(partition, record);
        return held !== undefined && positionOf(held) === position ? [versionOf(held)] : [];
      });
      for (const version of versions) partition.corrupt.add(version);
      if (versions.length > 0) yield { partition: partition.row.name, versions };
    }
  }
}
