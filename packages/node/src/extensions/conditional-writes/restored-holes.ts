/**
 * Looks for missing batches in a serial partition, after all nodes were restored from backups of different times.
 *
 * A batch is on a majority before the next one is stamped, so the backups together have every batch that was finished
 * before `completeToMs`. A later one may be in none of them, although the newest backup has its successor: that node
 * was catching up. An overwritten key leaves a gap in the counters too, so only a log without gaps is known to be whole.
 */
import { frameCounter, frameTimeMs, toMendlogError } from '@mendlog/core';
import type { OwnerPorts } from './owner-ports.ts';

/** The partition's writes wait for this search. A longer log counts as one that may have a hole. */
const PAGES_MAX = 256;

export interface RestoredLog {
  readonly partition: string;
  readonly head: number;
  /** Whether the register had the batch that ends at the head. If not, a read repair may have brought only its start. */
  readonly isLastBatchWhole: boolean;
  readonly completeToMs: number;
}

export async function mayHaveHole(
  ports: Pick<OwnerPorts, 'readPageDown' | 'readWatermark'>,
  { partition, head, isLastBatchWhole, completeToMs }: RestoredLog,
): Promise<boolean> {
  const watermark = await ports.readWatermark(partition);
  /** The timestamp of the last batch before `completeToMs`, which may have been published after it. */
  let boundaryMs: number | undefined;
  let expected = head;
  for (let pages = 0; expected > watermark; pages++) {
    const frames =
      pages < PAGES_MAX ? await ports.readPageDown(partition, expected).catch(noneIfUnreadable) : [];
    if (frames.length === 0) return true;
    for (const frame of frames) {
      const [timeMs, isHead] = [frameTimeMs(frame), expected === head];
      if (frameCounter(frame) !== expected) return expected > watermark;
      if (isHead && timeMs < completeToMs && isLastBatchWhole) return false;
      if (isHead && timeMs >= completeToMs && !isLastBatchWhole) return true;
      if (timeMs < completeToMs) boundaryMs ??= timeMs;
      if (boundaryMs !== undefined && timeMs !== boundaryMs) return false;
      expected--;
    }
  }
  return false;
}

/** A record without an intact copy must not stop the partition for good. */
function noneIfUnreadable(thrown: unknown): [] {
  if (toMendlogError(thrown).code !== 'READ_TIMEOUT') throw thrown;
  return [];
}
