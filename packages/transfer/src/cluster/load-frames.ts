/** Stores frames in a running cluster under their own versions. */
import { encodeItems, LIMITS, type Loaded, NOTHING_LOADED, sumOfLoads } from '@mendlog/core';
import type { ClusterCalls } from './cluster-calls.ts';

const REQUEST_BYTES = 1024 * 1024;

export async function loadFrames(
  calls: ClusterCalls,
  partition: string,
  frames: readonly Uint8Array[],
): Promise<Loaded> {
  let total = NOTHING_LOADED;
  for (const batch of batchesOf(frames, LIMITS.batchRecordsMax)) {
    const input = { partition, packed: encodeItems(partition, batch) };
    total = sumOfLoads(total, await calls.call(partition, (call) => call.transfer.load.mutate(input)));
  }
  return total;
}

/** Splits frames into batches that each fit in one request. */
export function* batchesOf(frames: readonly Uint8Array[], recordsMax: number): Generator<Uint8Array[]> {
  let [start, bytes] = [0, 0];
  for (const [i, frame] of frames.entries()) {
    bytes += frame.length;
    if (i + 1 < frames.length && i + 1 - start < recordsMax && bytes < REQUEST_BYTES) continue;
    yield frames.slice(start, i + 1);
    [start, bytes] = [i + 1, 0];
  }
}
