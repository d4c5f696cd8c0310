/**
 * Stores where a pattern's consumer begins in the partitions that exist at its first run. Afterwards, a partition
 * without a position is newer than the consumer: it is read from its start, and a trim in it is a gap.
 */
import { chunksOf } from '@mendlog/core';
import {
  type ConsumerStore,
  consumerId,
  PATTERN_GENERATION,
  type Progress,
  READ_CONSUMERS_MAX,
} from './consumer-store.ts';
import type { Due } from './due-partitions.ts';
import type { TakeRequest } from './messages.ts';

interface FirstRun extends Pick<TakeRequest, 'name' | 'from'> {
  readonly principal: string | undefined;
  readonly nowMs: number;
  /** Whether the consumer has run before on some of its partitions. `from: 'end'` then skips nothing. */
  readonly hasRun: boolean;
}

/** The position of a partition that is newer than the consumer. */
export function newPosition(from: TakeRequest['from'], principal: string | undefined): Progress {
  const sinceMs = typeof from === 'number' ? from : undefined;
  return { generation: PATTERN_GENERATION, position: 0, startsAfter: 0, sinceMs, principal };
}

/** Stores a start for each of these partitions that has no position and needs one. */
export async function storeStarts(
  stored: ConsumerStore,
  existing: readonly Due[],
  run: FirstRun,
): Promise<void> {
  const { name, from, principal, nowMs, hasRun } = run;
  const startOf = ({ head, trimmedTo, state, hasDiffered }: Due): Partial<Progress> | undefined => {
    if (typeof from === 'number') return { startsAfter: undefined };
    if (from === 'start' || hasRun) return trimmedTo > 0 ? { startsAfter: trimmedTo } : undefined;
    // If the replicas differ, a later write may get a counter below the highest head. The time then finds it.
    const timeMs = hasDiffered ? Math.floor(nowMs) : undefined;
    return { cursor: { counter: head, places: [], trimmedTo, timeMs }, position: head, state };
  };
  for (const chunk of chunksOf(existing.filter(startOf), READ_CONSUMERS_MAX)) {
    const ids = chunk.map(({ partition }) => consumerId(partition, name));
    const found = await stored.read(ids);
    const starts = chunk.flatMap((change, i): [string, Progress][] =>
      found[i] === undefined
        ? [[ids[i] as string, { ...newPosition(from, principal), ...startOf(change) }]]
        : [],
    );
    await stored.writeProgress(starts);
  }
}
