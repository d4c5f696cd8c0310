/** Filters a store's compressed ranges. It reads only the blocks whose tokens and times can give a result. */

import type { CompressedRange } from '../ports/store.js';
import type { Collector, SearchGoal } from './collector.js';
import { GroupCounts } from './group-counts.js';
import type { CompiledQuery } from './query/matcher.js';
import { TopHits } from './top-hits.js';

export interface PartitionSearch {
  readonly partition: string;
  readonly compiled: CompiledQuery;
  readonly collector: Collector;
}

export function collectorOf(goal: SearchGoal): Collector {
  return goal.kind === 'hits' ? new TopHits(goal) : new GroupCounts(goal);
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
    part ??= collectorOf(collector.goal);
    part.add(frames, compiled.match(frames, { window: part.goal.window }));
    yield frames.bytes.length;
  }
  if (part !== undefined) collector.merge(part.collected);
  return true;
}
