/**
 * Stores where a pattern's consumer begins in the partitions that exist at its first run. Afterwards, a partition
 * without a position is newer than the consumer: it is read from its start, and a trim in it is a gap.
 */
import { chunksOf } from '@mendlog/core';
import {
  consumerId,
  PATTERN_GENERATION,
  type Progress,
  READ_CONSUMERS_MAX,
  type Selection,
} from './consumer-store.ts';
import type { Due } from './due-partitions.ts';
import type { TakeRequest } from './messages.ts';
import type { SweepParts } from './pattern-sweep.ts';
import { overlaps, type PatternWorker, selects } from './pattern-worker.ts';
import { refusalOf } from './positions.ts';

interface FirstRun {
  readonly worker: PatternWorker;
  /** The selections with which the consumer has run before. */
  readonly started: readonly Selection[];
}

/** The position of a partition that is newer than the consumer. */
export function newPosition(from: TakeRequest['from'], principal: string | undefined): Progress {
  const sinceMs = typeof from === 'number' ? from : undefined;
  // @mutation new-partition-starts-at-trim
  return { generation: PATTERN_GENERATION, position: 0, startsAfter: 0, sinceMs, principal };
}

/** Stores a start for each of these partitions that is the worker's, has no position and needs one. */
export async function storeStarts(
  { stored, records }: SweepParts,
  listed: readonly Due[],
  { worker, started }: FirstRun,
): Promise<void> {
  const { caller, selection } = worker;
  const { name, from } = worker.request;
  const nowMs = records.tails.nowMs();
  const existing = listed.filter(
    ({ partition }) =>
      worker.sees(partition) &&
      !started.some((other) => selects(other, partition)) &&
      refusalOf(caller, { partition, name }) === undefined,
  );
  // In ff76e69, a first run that found no partition stored a position under the pattern's prefix.
  const marks = selection.patterns.map((pattern) => consumerId(pattern.replace('*', '') || '-', name));
  // Once the consumer has run on some of its partitions, `from: 'end'` skips nothing.
  const hasRun =
    worker.hasPositions ||
    started.some((other) => overlaps(other, selection)) ||
    (await stored.read(marks)).some(Boolean);
  const startOf = ({ head, trimmedTo, state, hasDiffered }: Due): Partial<Progress> | undefined => {
    if (typeof from === 'number') return { startsAfter: undefined };
    if (from === 'start' || hasRun) return trimmedTo > 0 ? { startsAfter: trimmedTo } : undefined;
    // If the replicas differ, a later write may get a counter below the highest head. The time then finds it.
    const timeMs = hasDiffered ? Math.floor(nowMs) : undefined;
    return { cursor: { counter: head, places: [], trimmedTo, timeMs }, position: head, state };
  };
  for (const chunk of chunksOf(existing.filter(startOf), READ_CONSUMERS_MAX)) {
    const ids = chunk.map(({ partition }) => consumerId(partition, name));
    const [found, restrictions] = await Promise.all([stored.read(ids), stored.restrictions(ids)]);
    const starts = chunk.flatMap((change, i): [string, Progress][] =>
      found[i] === undefined &&
      refusalOf(caller, { partition: change.partition, name, tokens: restrictions[i] }) === undefined
        ? [[ids[i] as string, { ...newPosition(from, caller.callerPrincipal), ...startOf(change) }]]
        : [],
    );
    await stored.writeProgress(starts);
  }
}
