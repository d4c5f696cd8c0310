/** Finds where the records written since a given time begin, so that a tail need not read the earlier ones. */
import {
  frameCounter,
  VERSION_HIGHEST,
  VERSION_LOWEST,
  type Version,
  type VersionRange,
} from '@mendlog/core';
import type { TailSettings } from './tail-failover.ts';

/** Reads one page at QUORUM. */
export type Scan = (
  range: VersionRange & { readonly time?: { readonly fromMs: number } },
) => Promise<{ readonly frames: readonly Uint8Array[]; readonly next?: Version | undefined }>;

const FIRST = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: 1 };

/** A counter up to which all acknowledged records are older than `sinceMs`. Rejects like a scan. */
export async function counterBefore(sinceMs: number, scan: Scan): Promise<number> {
  // Read the last record first: if the search by time then finds nothing, that record is known to be older.
  const [last] = (await scan({ ...FIRST, descending: true })).frames;
  for (let from: Version | undefined = VERSION_LOWEST; from !== undefined;) {
    const page: Awaited<ReturnType<Scan>> = await scan({ ...FIRST, from, time: { fromMs: sinceMs } });
    if (page.frames[0] !== undefined) return frameCounter(page.frames[0]) - 1;
    from = page.next;
  }
  return last === undefined ? 0 : frameCounter(last);
}

export type TailStart = Pick<TailSettings, 'from' | 'startsAfter' | 'sinceMs'>;

/**
 * Returns the settings for a tail that starts at a time. If the scan fails, as without a quorum, the tail starts at the
 * beginning and skips the older records. A permanent error is left for the tail to report.
 */
export async function startAtTime(sinceMs: number, scan: Scan): Promise<TailStart> {
  const counter = await counterBefore(sinceMs, scan).catch(() => 0);
  return { from: 'start', sinceMs, startsAfter: counter > 0 ? counter : undefined };
}
