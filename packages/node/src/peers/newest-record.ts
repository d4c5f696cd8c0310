/** The latest timestamp among the last records of all partitions; undefined for an empty store. */
import { decodeFrame, type Store, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';
export function newestRecordMs(store: Store): number | undefined {
  let newestMs: number | undefined;
  for (const { partition } of store.summaries({ hasRecords: true })) {
    const [frame] = store.readRange(partition, LAST_RECORD, 1).frames;
    if (frame !== undefined) newestMs = Math.max(newestMs ?? 0, decodeFrame(frame).timeMs);
  }
  return newestMs;
}

const LAST_RECORD = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1, descending: true };
