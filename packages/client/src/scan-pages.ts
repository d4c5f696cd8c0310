/** The records of a range, page by page. Whoever has read two pages reads on, most likely: the next one is fetched ahead then. */

import { frameIsTombstone, LIMITS, type Version, type VersionRange } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

export interface ScanPage {
  readonly frames: readonly Uint8Array[];
  /** Where the rest begins, in the direction of the scan; undefined where that was all. */
  readonly next?: Version | undefined;
}

const FIRST_PAGE_RECORDS = 1000;
/** Where keys were deleted, more of them are likely: so many times what a page had of them is asked for beyond the limit. */
const SPARE_FACTOR = 8;

/** Frames of records, without those of deleted keys, as many as the range is limited to. */
export async function* scanPages(
  runtime: Runtime,
  range: VersionRange,
  fetch: (range: VersionRange) => Promise<ScanPage>,
): AsyncGenerator<Uint8Array[], void, undefined> {
  let { from, to } = range;
  let left = range.limit;
  let deleted = 0;
  const pageAt = (pages: number) => {
    const mostRecords = pages < 2 ? FIRST_PAGE_RECORDS : LIMITS.batchRecordsMax;
    return fetch({ ...range, from, to, limit: Math.min(mostRecords, left + SPARE_FACTOR * deleted) });
  };
  if (left <= 0) return;
  let coming = pageAt(0);
  for (let pages = 1; ; pages++) {
    const { frames, next } = await coming;
    const present = frames.filter((frame) => !frameIsTombstone(frame));
    deleted = frames.length - present.length;
    const given = present.slice(0, left);
    left -= given.length;
    if (next === undefined || left <= 0) {
      yield given;
      return;
    }
    if (range.descending === true) to = next;
    else from = next;
    if (pages < 2) {
      yield given;
      coming = pageAt(pages);
    } else {
      coming = pageAt(pages);
      // Nobody may come back for it.
      coming.catch(() => undefined);
      // The request leaves at the end of a turn, and a reader who awaits nothing else would let none end.
      await runtime.nextIteration();
      await runtime.nextIteration();
      yield given;
    }
  }
}
