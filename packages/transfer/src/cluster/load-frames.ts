/** Stores frames in a running cluster under their own versions. */
import { encodeItems, LIMITS } from '@mendlog/core';
import type { Loaded } from '@mendlog/node';
import type { ClusterCalls } from './cluster-calls.js';

const REQUEST_BYTES = 1024 * 1024;

export async function loadFrames(
  calls: ClusterCalls,
  partition: string,
  frames: readonly Uint8Array[],
): Promise<Loaded> {
  let total: Loaded = { added: 0, trimmedTo: 0, fencedTo: 0 };
  for (const batch of batchesOf(frames, LIMITS.batchRecordsMax)) {
    const input = { partition, packed: encodeItems(partition, batch) };
    total = sumOfLoads(total, await calls.call(partition, (call) => call.transfer.load.mutate(input)));
  }
  return total;
}

export function sumOfLoads(a: Loaded, b: Loaded): Loaded {
  return {
    added: a.added + b.added,
    trimmedTo: Math.max(a.trimmedTo, b.trimmedTo),
    fencedTo: Math.max(a.fencedTo, b.fencedTo),
  };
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
