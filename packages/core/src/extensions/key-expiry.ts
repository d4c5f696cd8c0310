/**
 * A key that is older than its partition's `maxAgeMs` is absent at once, although retention trims its record later.
 * Retention rules never remove a live key, so they expire none.
 */
import type { PartitionOptions } from '../ports/stored/catalog.ts';
import { frameAppendKeyAt, frameHasKey, frameIsTombstone, frameTimeMs } from '../record/record.ts';
import { isInternalPartition } from './internal-partitions.ts';

export interface ExpirySources {
  readonly catalog: { optionsOf(partition: string): PartitionOptions };
  readonly clocks: { expiryMs(): number };
}

/** Returns a function that says whether a frame of the partition is a put that has expired by now. */
export function expiryOf(
  { catalog, clocks }: ExpirySources,
  partition: string,
): (frame: Uint8Array) => boolean {
  const maxAgeMs = catalog.optionsOf(partition).retention?.maxAgeMs;
  // @mutation keys-expire-at-trim
  if (maxAgeMs === undefined || isInternalPartition(partition)) return () => false;
  // @mutation keys-expire-by-own-clock
  const oldestMs = clocks.expiryMs() - maxAgeMs;
  return (frame) =>
    frameTimeMs(frame) < oldestMs &&
    frameHasKey(frame) &&
    frameAppendKeyAt(frame, 0) === 0 &&
    !frameIsTombstone(frame);
}
