/** Applies retention to a partition page by page: which replicas to sync with first, and what to trim. */

import { LIMITS } from '../../common/limits.ts';
import type { Store } from '../../ports/store.ts';
import type { Retention } from '../../ports/stored/catalog.ts';
import { versionsOfEntries } from '../../protocol/listing.ts';
import { majorityOf } from '../../quorum/consistency-levels.ts';
import { decodeFrame, frameIsEraser, frameIsTombstone } from '../../record/record.ts';
import { compareVersions, VERSION_HIGHEST, VERSION_LOWEST } from '../../record/versions-and-ids.ts';
import { NO_RECORDS, retentionCut, segmentCut, sumOf, type Uncounted } from './per-partition-limits.ts';

/** Records per page. A page fits in the first step of a trim, so that the next page can be evaluated immediately. */
const PAGE_RECORDS = LIMITS.trimStepRecords - 1;
const PAGE_SEGMENTS = 256;
const PAGE_BYTES_MAX = 4 * 1024 * 1024;

/**
 * The replicas that the leader syncs with before trimming. Together they form a majority, so the leader then
 * holds every acknowledged record. Undefined if too few are in sync; then nothing is trimmed.
 */
export function syncedWith(
  replicas: readonly string[],
  self: string,
  isInSync: (nodeId: string) => boolean,
): readonly string[] | undefined {
  const needed = majorityOf(replicas.length);
  const others = replicas.filter((nodeId) => nodeId !== self && isInSync(nodeId));
  return isInSync(self) && others.length + 1 >= needed ? others.slice(0, needed - 1) : undefined;
}

/** What to trim next, with the tombstones and erasers among those records. */
export interface RetentionPage extends Uncounted {
  /** The counter to trim to. */
  readonly cut: number;
  /** The whole page is trimmed, so more may follow. */
  readonly isFullyTrimmed: boolean;
}

/**
 * Decides what to trim from the oldest page of records. Returns undefined if nothing has expired, or while
 * the totals still include trimmed records, which would cause live ones to be trimmed in their place.
 */
export function retentionPage(
  store: Pick<Store, 'summary' | 'readRange' | 'list' | 'oldestSegments'> & {
    readonly usage: Pick<Store['usage'], 'skipOlder'>;
  },
  partition: string,
  {
    retention,
    uncounted,
    nowMs,
  }: {
    readonly retention: Retention;
    /** The partition's tombstones and erasers. If omitted, they count as records. */
    readonly uncounted?: Uncounted | undefined;
    /** The cluster's trusted time, if known. */
    readonly nowMs: number | undefined;
  },
): RetentionPage | undefined {
  const held = store.summary(partition);
  if (held === undefined || held.cleanedTo < held.trimmedTo) return undefined;
  const { records, bytes } = held;
  const totals = { records, bytes, ...uncounted };
  const unread = segmentCut(store.oldestSegments(partition, PAGE_SEGMENTS), totals, retention, nowMs);
  if (unread !== undefined)
    return { cut: unread, isFullyTrimmed: true, tombstones: NO_RECORDS, erasers: NO_RECORDS };
  const [first] = store.oldestSegments(partition, 1);
  const limit = Math.min(PAGE_RECORDS, (first?.records ?? PAGE_RECORDS) + 1);
  const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit };
  const { frames, truncated } = store.readRange(partition, range, PAGE_BYTES_MAX);
  const oldest = frames.map((frame) => {
    const { timeMs, version } = decodeFrame(frame);
    const [isTombstone, isEraser] = [frameIsTombstone(frame), frameIsEraser(frame)];
    return { version, counter: version.counter, timeMs, bytes: frame.length, isTombstone, isEraser };
  });
  // Corrupt records are counted and listed, but not read. Their sizes are unknown, so the page ends with them.
  const listed = versionsOfEntries([store.list(partition, range).entries]);
  const gap = listed.findIndex(
    (version, i) => compareVersions(version, oldest[i]?.version ?? VERSION_HIGHEST) !== 0,
  );
  const next = oldest[gap];
  const corrupt =
    gap < 0 || (next === undefined && truncated)
      ? []
      : listed.slice(gap).filter((version) => compareVersions(version, next?.version ?? VERSION_HIGHEST) < 0);
  let last = oldest.at(-1)?.counter;
  // @mutation corrupt-record-not-counted
  if (corrupt[0] !== undefined) {
    const beforeMs = (nowMs ?? 0) - (retention.maxAgeMs ?? Number.POSITIVE_INFINITY);
    const newerFrom = beforeMs > 0 ? store.usage.skipOlder(partition, corrupt[0].counter, beforeMs) : 0;
    // Make a stand-in for each corrupt record. It is as new as the next intact record, unless the store knows that it
    // has expired. The first could account for all the excess bytes, so stand-ins that precede a higher counter get the
    // partition's whole size, and a size limit stops after the first.
    const standIns = corrupt.map((version, i) => ({
      version,
      counter: version.counter,
      timeMs: version.counter < newerFrom ? 0 : (next?.timeMs ?? Number.POSITIVE_INFINITY),
      bytes: (corrupt[i + 1] ?? version).counter > version.counter ? bytes : 0,
      isTombstone: false,
      isEraser: false,
    }));
    oldest.splice(gap, 0, ...standIns);
    last = corrupt.at(-1)?.counter;
  }
  const expiredTo = retentionCut(oldest, totals, retention, nowMs);
  if (expiredTo === undefined || last === undefined) return undefined;
  const cut = Math.min(expiredTo, last);
  const gone = (kind: 'isTombstone' | 'isEraser') =>
    sumOf(oldest.flatMap((one) => (one[kind] && one.counter <= cut ? { records: 1, bytes: one.bytes } : [])));
  return {
    cut,
    isFullyTrimmed: cut >= (corrupt[0]?.counter ?? last),
    tombstones: gone('isTombstone'),
    erasers: gone('isEraser'),
  };
}
