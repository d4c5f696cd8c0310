/** Filters a store's compressed ranges. It reads only the blocks whose tokens and times can give a result. */

import type { AgreedRow, CompressedRange, DetectedTimes, Store, TimeWindow } from '../ports/store.js';
import { ALL_TIME, type Collector, joinTimes } from './collector.js';
import type { CompiledQuery } from './query/matcher.js';
import { instantsOf, type TimeZone } from './time-zone.js';

export interface PartitionSearch {
  readonly partition: string;
  readonly compiled: CompiledQuery;
  readonly collector: Collector;
}

/** The compressed ranges of an agreed row, with the times that the search goes by. */
export function compressedRangesOf(
  store: Pick<Store, 'compressedRanges'>,
  { partition, compiled }: PartitionSearch,
  row: AgreedRow,
): CompressedRange[] {
  const ranges = store.compressedRanges?.(partition, row, compiled.requiredTokens()) ?? [];
  const { zone } = compiled;
  if (zone === undefined) return ranges;
  return ranges.map((range) => {
    const blocks = range.blocks.map((block) => ({ ...block, times: timesIn(zone, block.detectedTimes) }));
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

/** Yields the bytes of each block. Returns false, having collected nothing, if a block cannot be read. */
export function* filterCompressed(
  { partition, compiled, collector }: PartitionSearch,
  { blocks }: CompressedRange,
): Generator<number, boolean> {
  let part: Collector | undefined;
  for (const { counters, times, read } of blocks) {
    if (!(part ?? collector).wants({ partition, counters, times })) continue;
    const frames = read();
    if (frames === undefined) return false;
    part ??= collector.fork();
    part.add(frames, compiled.match(frames, { window: part.goal.window }));
    yield frames.bytes.length;
  }
  if (part !== undefined) collector.merge(part.collected);
  return true;
}
