/** Paginates a scan. A caller that has read two pages is likely to continue, so later ones are prefetched. */

import { frameIsTombstone, LIMITS, type Version, type VersionRange } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

export interface ScanPage {
  readonly frames: Uint8Array[];
  /** Start of the next page in scan direction, or undefined after the last page. */
  readonly next?: Version | undefined;
}

const FIRST_PAGE_RECORDS = 1000;
/** Tombstones cluster, so each one in a page adds this many records to the next page's limit. */
const SPARE_FACTOR = 8;

/** Yields up to `range.limit` frames, skipping tombstones. */
export async function* scanPages(
  runtime: Runtime,
  range: VersionRange,
  fetch: (range: VersionRange) => Promise<ScanPage>,
): AsyncGenerator<Uint8Array[], void, undefined> {
  let { from, to } = range;
  let left = range.limit;
  let deleted = 0;
  const pageAt = (pages: number) => {
    const maxRecords = pages < 2 ? FIRST_PAGE_RECORDS : LIMITS.batchRecordsMax;
    return fetch({ ...range, from, to, limit: Math.min(maxRecords, left + SPARE_FACTOR * deleted) });
  };
  if (left <= 0) return;
  let nextPage = pageAt(0);
  for (let pages = 1; ; pages++) {
    const { frames, next } = await nextPage;
    const present = frames.filter((frame) => !frameIsTombstone(frame));
    deleted = frames.length - present.length;
    const page = present.slice(0, left);
    left -= page.length;
    if (next === undefined || left <= 0) {
      yield page;
      return;
    }
    if (range.descending === true) to = next;
    else from = next;
    if (pages < 2) {
      yield page;
      nextPage = pageAt(pages);
    } else {
      nextPage = pageAt(pages);
      // The caller may stop before awaiting the prefetch.
      nextPage.catch(() => undefined);
      // Let the event loop send the request: a caller that awaits nothing else would starve it.
      await runtime.nextIteration();
      await runtime.nextIteration();
      yield page;
    }
  }
}
