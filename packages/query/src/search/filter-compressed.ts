/** Filters a store's compressed ranges. It reads only the blocks whose tokens and times can give a result. */

import type { ColumnParts, CompressedBlock, CompressedRange, DetectedTimes, TimeWindow } from '@mendlog/core';
import type { CompiledQuery } from '../matcher/compiled-query.ts';
import { ALL_TIME, joinTimes, wantsOldestFirst } from './collector.ts';
import {
  type ColumnScanner,
  type PartitionSearch,
  packColumnParts,
  packedBytesOf,
  type SearchSteps,
  scanColumns,
  scanFrames,
} from './scan-blocks.ts';
import { instantsOf, type TimeZone } from './time-zone.ts';

/** A block that still has to be scanned, and the byte ranges of its body to read next. */
interface Pending {
  readonly block: CompressedBlock;
  readonly extents: readonly number[];
  readonly attempts: number;
}

/** Column blocks are scanned together up to this size. */
const BATCH_BYTES = 1024 * 1024;
/**
 * How often a column block may be scanned: with its header only, with the query's columns, with the columns that those
 * refer to, and with its whole body.
 */
const ATTEMPTS_MAX = 4;
const WHOLE_BODY = [0, 2 ** 32 - 1];

/**
 * Sets the time bounds of compressed ranges and their blocks to the detected times in the partition's zone.
 */
export function withTimesOf(
  { zone, formatId }: CompiledQuery,
  ranges: CompressedRange[] = [],
): CompressedRange[] {
  // The stored columns and times were detected without the partition's log format, and cannot be used. If any block may
  // contain the query's tokens, return no ranges, so that the records are read as frames.
  if (formatId !== undefined)
    return ranges.some(({ blocks }) => blocks.length > 0)
      ? []
      : ranges.map((range) => ({ ...range, times: ALL_TIME }));
  return ranges.map((range) => {
    const blocks = range.blocks.map(({ counters, detectedTimes, read, readColumns }) => ({
      counters,
      times: timesIn(zone, detectedTimes),
      read,
      readColumns,
    }));
    return {
      ...range,
      times: timesIn(zone, range.detectedTimes),
      blocks: blocks.sort((a, b) => b.times.toMs - a.times.toMs),
    };
  });
}

function timesIn(zone: TimeZone, detected: DetectedTimes | undefined): TimeWindow {
  if (detected === undefined) return ALL_TIME;
  const { absolute, local } = detected;
  return local.fromMs > local.toMs ? absolute : joinTimes(absolute, instantsOf(zone, local));
}

/** Collects the matches in a compressed range. Returns false, having collected nothing, if a block cannot be read. */
export function* filterCompressed(
  search: PartitionSearch,
  { blocks }: Pick<CompressedRange, 'blocks'>,
  scanner: ColumnScanner = scanColumns,
): SearchSteps<boolean> {
  if (blocks.length === 0) return true;
  const part = { ...search, collector: search.collector.fork() };
  // The blocks form a stack, with the next one to scan at the end.
  const stack = blocks.map((block): Pending => ({ block, extents: [], attempts: 0 })).reverse();
  if (wantsOldestFirst(part.collector.goal))
    stack.sort((a, b) => b.block.times.fromMs - a.block.times.fromMs);
  for (let next = nextWanted(part, stack); next !== undefined; next = nextWanted(part, stack)) {
    if (next.block.readColumns !== undefined) {
      if (!(yield* filterColumns(part, stack, scanner))) return false;
      continue;
    }
    const frames = stack.pop()?.block.read();
    if (frames === undefined) return false;
    yield* scanFrames(part, frames);
  }
  search.collector.merge(part.collector.collected);
  return true;
}

/** Scans the next column blocks, and puts back those that need more of their bodies. */
function* filterColumns(
  search: PartitionSearch,
  stack: Pending[],
  scanner: ColumnScanner,
): SearchSteps<boolean> {
  const batch: Pending[] = [];
  const parts: ColumnParts[] = [];
  for (let bytes = 0; bytes < BATCH_BYTES; stack.pop()) {
    const next = nextWanted(search, stack);
    if (next?.block.readColumns === undefined) break;
    const read = next.block.readColumns(next.attempts < ATTEMPTS_MAX - 1 ? next.extents : WHOLE_BODY);
    if (read === undefined || next.attempts === ATTEMPTS_MAX) return false;
    batch.push(next);
    parts.push(read);
    bytes += packedBytesOf(read);
  }
  const wanted = yield* scanner(search, packColumnParts(parts));
  if (wanted === undefined) return false;
  const retried = batch.map(({ block, attempts }, i) => ({
    block,
    extents: wanted[i] ?? [],
    attempts: attempts + 1,
  }));
  stack.push(...retried.filter(({ extents }) => extents.length > 0).reverse());
  return true;
}

/** Drops blocks until the next one can change the result. */
function nextWanted({ partition, collector }: PartitionSearch, stack: Pending[]): Pending | undefined {
  stack.length =
    1 +
    stack.findLastIndex(({ block: { counters, times } }) => collector.wants({ partition, counters, times }));
  return stack.at(-1);
}
