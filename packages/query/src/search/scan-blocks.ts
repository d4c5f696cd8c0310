/** Collects the matches in blocks that have been read. It needs no store, so another thread can do it. */
import { type ColumnParts, itemStart, type PackedGroup } from '@mendlog/core';
import type { ColumnMatches, CompiledQuery } from '../matcher/compiled-query.ts';
import type { Collector } from './collector.ts';

export interface PartitionSearch {
  readonly partition: string;
  readonly compiled: CompiledQuery;
  readonly collector: Collector;
}

/**
 * A search that runs in steps. Each step yields the number of bytes that it has read, or a promise whose result the
 * next step needs.
 */
export type SearchSteps<Result> = Generator<number | Promise<unknown>, Result>;

export type PackedBlocks = Pick<PackedGroup, 'bytes' | 'ends'>;

/**
 * Collects the matches in column blocks. Returns the byte ranges that each block still needs, or undefined if a block
 * is corrupt.
 */
export type ColumnScanner = (
  search: PartitionSearch,
  blocks: PackedBlocks,
) => SearchSteps<ColumnMatches['wanted'] | undefined>;

/** Bytes of records filtered in one step. One record may exceed it. */
export const STEP_BYTES = 128 * 1024;

export function* scanColumns(search: PartitionSearch, blocks: PackedBlocks): ReturnType<ColumnScanner> {
  const { compiled, collector } = search;
  const wanted: (readonly number[])[] = [];
  while (wanted.length < blocks.ends.length) {
    const start = itemStart(blocks, wanted.length);
    const found = compiled.scan(blocks.bytes.subarray(start), collector.goal);
    if (found === undefined) return undefined;
    collector.merge(found.collected);
    wanted.push(...found.wanted);
    yield itemStart(blocks, wanted.length) - start;
    yield* scanFrames(search, found.rebuilt);
  }
  return wanted;
}

/**
 * Collects the matches among frames, in steps. It works from the last frame to the first, because the newest records
 * fill a page of hits and so rule out older ones.
 */
export function* scanFrames(
  { partition, compiled, collector }: PartitionSearch,
  all: PackedBlocks,
): SearchSteps<void> {
  for (let to = all.ends.length, from = to - 1; to > 0; to = from--) {
    const end = itemStart(all, to);
    while (from > 0 && end - itemStart(all, from) < STEP_BYTES) from--;
    const start = itemStart(all, from);
    const frames = {
      partition,
      bytes: all.bytes.subarray(start, end),
      ends: all.ends.subarray(from, to).map((own) => own - start),
    };
    collector.add(frames, compiled.match(frames, { window: collector.goal.window }));
    yield end - start;
  }
}

/** Splits off the last `count` blocks. They are copied, so that the buffer of the others can move to another thread. */
export function splitBlocks(blocks: PackedBlocks, count: number): [PackedBlocks, PackedBlocks] {
  const { bytes, ends } = blocks;
  const [at, start] = [ends.length - count, itemStart(blocks, ends.length - count)];
  return [
    { bytes: bytes.subarray(0, start), ends: ends.subarray(0, at) },
    { bytes: bytes.slice(start), ends: ends.subarray(at).map((end) => end - start) },
  ];
}

const serials = new WeakMap<Uint8Array, number>();
/** It starts at random, because two copies of this module may share one native addon. */
let lastSerial = Math.floor(Math.random() * 2 ** 52);

/** The number under which the matcher caches a block's streams. It lasts as long as the store keeps this head. */
function serialOf(head: Uint8Array): number {
  return serials.getOrInsertComputed(head, () => ++lastSerial);
}

export function packedBytesOf({ head, places, body }: ColumnParts): number {
  return body.reduce((sum, { bytes }) => sum + 8 + bytes.length, 20 + head.length + 4 * places.length);
}

/**
 * Packs the parts of column blocks into a buffer of their own. crates/search/src/column_scan.rs describes the format.
 */
export function packColumnParts(blocks: readonly ColumnParts[]): PackedBlocks {
  const bytes = new Uint8Array(blocks.reduce((sum, block) => sum + packedBytesOf(block), 0));
  const [view, ends] = [new DataView(bytes.buffer), new Uint32Array(blocks.length)];
  let at = 0;
  const putNumber = (number: number): void => {
    view.setUint32(at, number, true);
    at += 4;
  };
  const putBytes = (part: Uint8Array): void => {
    putNumber(part.length);
    bytes.set(part, at);
    at += part.length;
  };
  for (const [i, { head, places, body }] of blocks.entries()) {
    const serial = serialOf(head);
    putNumber(serial % 2 ** 32);
    putNumber(serial / 2 ** 32);
    putBytes(head);
    putNumber(places.length / 2);
    places.forEach(putNumber);
    putNumber(body.length);
    for (const extent of body) {
      putNumber(extent.offset);
      putBytes(extent.bytes);
    }
    ends[i] = at;
  }
  return { bytes, ends };
}
