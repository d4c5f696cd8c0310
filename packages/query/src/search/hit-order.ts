/** The order of search results, and the cursor that names a position in it. */
import { compareVersions, formatVersion, MendlogError, type Version } from '@mendlog/core';

export interface HitPosition {
  readonly eventTimeMs: number;
  /** The nanoseconds within the millisecond. Defaults to 0. */
  readonly nanos?: number | undefined;
  readonly partition: string;
  readonly version: Version;
}

/** Negative if `a` comes first: the later event time, then the lower partition name, then the higher version. */
export function compareHits(a: HitPosition, b: HitPosition): number {
  if (a.eventTimeMs !== b.eventTimeMs) return a.eventTimeMs > b.eventTimeMs ? -1 : 1;
  const nanos = (b.nanos ?? 0) - (a.nanos ?? 0);
  if (nanos !== 0) return nanos;
  if (a.partition !== b.partition) return a.partition < b.partition ? -1 : 1;
  return compareVersions(b.version, a.version);
}

/** Returns the comparison for results that come newest first, or in exactly the opposite order. */
export function hitOrder(isOldestFirst: boolean | undefined): typeof compareHits {
  return isOldestFirst ? (a, b) => compareHits(b, a) : compareHits;
}

const CURSOR =
  /^(-?[0-9]{1,16})(?:\.([0-9]{6}))?_([0-9]{1,16})-([0-9a-f][0-9a-hjkmnp-tv-z]{12})_([A-Za-z0-9._-]{1,200}(?:@serial)?)$/;

export function formatSearchCursor({ eventTimeMs, nanos, partition, version }: HitPosition): string {
  const fraction = nanos ? `.${String(nanos).padStart(6, '0')}` : '';
  return `${eventTimeMs}${fraction}_${formatVersion(version)}_${partition}`;
}

/** Parses the output of formatSearchCursor(). Throws BAD_REQUEST. */
export function parseSearchCursor(text: string): HitPosition {
  const [, time, nanos, counter, origin = '', partition = ''] = CURSOR.exec(text) ?? [];
  const position = {
    eventTimeMs: Number(time),
    ...(nanos && { nanos: Number(nanos) }),
    partition,
    version: { counter: Number(counter), origin },
  };
  if (Number.isSafeInteger(position.eventTimeMs) && Number.isSafeInteger(position.version.counter))
    return position;
  throw new MendlogError('BAD_REQUEST', 'invalid search cursor: pass the one that a search returned');
}
