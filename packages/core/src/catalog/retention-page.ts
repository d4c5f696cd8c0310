/** What retention does with one partition, page by page: who has to agree before anything goes, and what then goes. */
import { majorityOf } from '../consistency.js';
import { LIMITS } from '../limits.js';
import type { Store } from '../ports/store.js';
import { versionsOfEntries } from '../protocol/listing.js';
import { decodeFrame, frameIsTombstone } from '../record.js';
import { compareVersions, VERSION_HIGHEST, VERSION_LOWEST } from '../version.js';
import { type HeldTotals, type Retention, retentionCut } from './retention.js';

/** A trim removes so many in its first step: then the next page can be judged at once. */
const PAGE_RECORDS = LIMITS.trimStepRecords - 1;
const PAGE_BYTES_MAX = 4 * 1024 * 1024;

/**
 * The primaries with which a leader compares the partition before it trims: with them it is a majority, and holds all that
 * was acknowledged. Undefined where too few have a vote: then nothing goes.
 */
export function syncedWith(
  primaries: readonly string[],
  self: string,
  isInSync: (nodeId: string) => boolean,
): readonly string[] | undefined {
  const needed = majorityOf(primaries.length);
  const others = primaries.filter((nodeId) => nodeId !== self && isInSync(nodeId));
  return isInSync(self) && others.length + 1 >= needed ? others.slice(0, needed - 1) : undefined;
}

export interface RetentionPage {
  /** The counter up to which it goes. */
  readonly cut: number;
  /** All of the page goes: there may be more. */
  readonly isWhole: boolean;
  /** What of it are tombstones. */
  readonly tombstones: { readonly records: number; readonly bytes: number };
}

/**
 * What is to go of the oldest page of records; undefined where all of it stays, and while trimmed records are still counted:
 * living ones would go in their place.
 */
export function retentionPage(
  store: Pick<Store, 'summary' | 'readRange' | 'list'>,
  partition: string,
  {
    retention,
    tombstones,
    nowMs,
  }: {
    readonly retention: Retention;
    /** Of the partition; where they are not counted yet, they are taken for records. */
    readonly tombstones?: HeldTotals['tombstones'] | undefined;
    /** The time that has come for certain, where anybody knows. */
    readonly nowMs: number | undefined;
  },
): RetentionPage | undefined {
  const held = store.summary(partition);
  if (held === undefined || held.cleanedTo < held.trimmedTo) return undefined;
  const range = { from: VERSION_LOWEST, to: VERSION_HIGHEST, limit: PAGE_RECORDS };
  const { frames } = store.readRange(partition, range, PAGE_BYTES_MAX);
  const oldest = frames.map((frame) => {
    const { timeMs, version } = decodeFrame(frame);
    const isTombstone = frameIsTombstone(frame);
    return { version, counter: version.counter, timeMs, bytes: frame.length, isTombstone };
  });
  // A corrupt record is counted and listed, but not read. Its size is unknown, so the page ends with it.
  const listed = versionsOfEntries([store.list(partition, range).entries]);
  const gap = oldest.findIndex(({ version }, i) => compareVersions(version, listed[i] ?? version) !== 0);
  const [corrupt, next] = [listed[gap], oldest[gap]];
  if (corrupt !== undefined && next !== undefined)
    oldest.splice(gap, 0, { ...next, counter: corrupt.counter, bytes: 0, isTombstone: false });
  const last = corrupt?.counter ?? oldest.at(-1)?.counter;
  const { records, bytes } = held;
  const totals = { records, bytes, ...(tombstones === undefined ? {} : { tombstones }) };
  const expiredTo = retentionCut(oldest, totals, retention, nowMs);
  if (expiredTo === undefined || last === undefined) return undefined;
  const cut = Math.min(expiredTo, last);
  const gone = oldest.filter((record) => record.isTombstone && record.counter <= cut);
  const goneBytes = gone.reduce((sum, record) => sum + record.bytes, 0);
  return {
    cut,
    isWhole: cut === last,
    tombstones: { records: gone.length, bytes: goneBytes },
  };
}
