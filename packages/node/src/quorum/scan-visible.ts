/**
 * Scans a range without returning expired keys and erasers (the records that replace erased ones). Both come in long runs,
 * so the scan reads on with larger pages; otherwise a caller with a small limit would get many empty pages.
 */
import { frameVersion, LIMITS, type VersionRange, withoutErasers } from '@mendlog/core';
import type { ReadOutcome } from '../protocol/record-service.ts';

const READS_MAX = 8;

export async function scanVisible(
  range: VersionRange,
  read: (range: VersionRange) => Promise<ReadOutcome>,
  isExpired: (frame: Uint8Array) => boolean,
): Promise<ReadOutcome> {
  let page = await read(range);
  for (let reads = 1; ; reads++) {
    const [frames, { next }] = [withoutErasers(page.frames).filter((frame) => !isExpired(frame)), page];
    const isAllHidden = frames.length === 0 && page.frames.length > 0;
    if (!isAllHidden || next === undefined || reads === READS_MAX) {
      const beyond = frames[range.limit];
      return beyond === undefined
        ? { ...page, frames }
        : { ...page, frames: frames.slice(0, range.limit), next: frameVersion(beyond) };
    }
    const limit = Math.min(LIMITS.batchRecordsMax, range.limit * 16 ** reads);
    page = await read({ ...range, ...(range.descending === true ? { to: next } : { from: next }), limit });
  }
}
