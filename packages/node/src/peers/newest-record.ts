/** The latest timestamp among the last records of all partitions; undefined for an empty store. */
import { decodeFrame, type Store, VERSION_HIGHEST, VERSION_LOWEST } from '@mendlog/core';

const LAST_RECORD = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1, descending: true };
const SAMPLE_STEP = 256;

export function newestRecordMs(store: Store): number | undefined {
  const names = Array.from(store.summaries({ hasRecords: true }), ({ partition }) => partition);
  let newestMs: number | undefined;
  // Only a partition whose index shows later records is read. The sample keeps those few if names ascend with time.
  for (const partition of [...names.filter((_, i) => i % SAMPLE_STEP === 0), ...names]) {
    if (newestMs !== undefined && !hasRecordAfter(store, partition, newestMs)) continue;
    const [frame] = store.readRange(partition, LAST_RECORD, 1).frames;
    if (frame !== undefined) newestMs = Math.max(newestMs ?? 0, decodeFrame(frame).timeMs);
  }
  return newestMs;
}

function hasRecordAfter(store: Store, partition: string, timeMs: number): boolean {
  const later = { fromMs: timeMs + 1, toMs: Number.MAX_SAFE_INTEGER };
  return store.timeRanges(partition, later, { from: 1, limit: 1 }).ranges.length > 0;
}
