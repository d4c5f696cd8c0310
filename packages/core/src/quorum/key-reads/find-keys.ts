/**
 * Finds the keys that a page of a listing has to read, from the key scans of a read quorum.
 *
 * A run of tombstones that all responses share is skipped: a key read would find each of them on a quorum, and repair
 * nothing. Any other run is scanned again in shorter runs, down to single tombstones. Those that still differ are read
 * like live keys, which repairs them, so that no later read brings back a key that the listing has shown as deleted.
 */
import { compareBytes } from '../../common/bytes.ts';
import { LIMITS } from '../../common/limits.ts';
import { compareTags } from '../../protocol/listing.ts';
import { type KeyScan, type KeyScanPage, type KeySpan, RUN_BITS } from '../../record/key-scan.ts';
import type { RecordKey } from '../../record/record-key.ts';

/** How the replicas scan the listing's range. Undefined asks for all keys, without runs. */
export type ScanRequest = Pick<KeyScan, 'runBits' | 'spans'> | undefined;

export interface FoundKeys {
  /** The keys that may be live or need a repair, ascending. At most LIMITS.rangesMax. */
  readonly keys: readonly RecordKey[];
  /** The key after which the next page begins; undefined at the end of the range. */
  readonly last: RecordKey | undefined;
}

/** Yields up to three requests. The caller resumes it with the responses of a read quorum, which may differ each time. */
export function* findKeys(limit: number): Generator<ScanRequest, FoundKeys, readonly KeyScanPage[]> {
  const pages = yield { runBits: RUN_BITS.long };
  let found = withPages({ keys: [], last: undefined }, pages, limit);
  // A replica without runs shares none of any length. Engines without scanKeys() never send any.
  if (found.disputed.length > 0 && pages.some(({ runs }) => runs.length === 0))
    return withPages({ keys: [], last: undefined }, yield undefined, limit);
  for (const runBits of [RUN_BITS.short, RUN_BITS.single])
    if (found.disputed.length > 0) found = withPages(found, yield { runBits, spans: found.disputed }, limit);
  return found;
}

/** Adds one round of responses to what is known, and returns the spans that need another. */
function withPages(
  known: FoundKeys,
  pages: readonly KeyScanPage[],
  limit: number,
): FoundKeys & { readonly disputed: readonly KeySpan[] } {
  const listed = sortedSet(pages.flatMap(({ keys }) => keys));
  const unshared = joinedSpans(unsharedRuns(pages));
  const singles = unshared.filter(isSingle).map(({ first }) => first);
  const others = [...known.keys, ...singles];
  const keys = others.length === 0 ? listed : sortedSet([...listed, ...others]);
  const spans = unshared.filter((span) => !isSingle(span));
  // @mutation listing-passes-shortest-scan
  const ends = pages.map((page) => page.last);
  const bounds = [listed[limit - 1], keys[LIMITS.rangesMax - 1], spans[LIMITS.rangesMax - 1]?.last];
  const [last] = sortedSet([known.last, ...ends, ...bounds].filter((key) => key !== undefined));
  if (last === undefined) return { keys, last, disputed: spans };
  const isCovered = (key: RecordKey): boolean => compareBytes(key, last) <= 0;
  const disputed = spans
    .filter(({ first }) => isCovered(first))
    .map((span) => (isCovered(span.last) ? span : { first: span.first, last }));
  return { keys: keys.slice(0, keys.findLastIndex(isCovered) + 1), last, disputed };
}

/** The runs that some response lacks, ordered by their first keys. */
function unsharedRuns(pages: readonly KeyScanPage[]): KeySpan[] {
  const runs = pages
    .flatMap((page) => page.runs)
    .sort((a, b) => compareBytes(a.first, b.first) || compareTags(a.digest, b.digest));
  const unshared: KeySpan[] = [];
  let copies = 0;
  for (const [i, run] of runs.entries()) {
    copies++;
    const next = runs[i + 1];
    if (next !== undefined && compareTags(next.digest, run.digest) === 0) continue;
    // @mutation listing-skips-unshared-tombstones
    if (copies < pages.length) unshared.push(run);
    copies = 0;
  }
  return unshared;
}

/** Joins the spans that overlap. They must be ordered by their first keys. */
function joinedSpans(spans: readonly KeySpan[]): KeySpan[] {
  const joined: { first: RecordKey; last: RecordKey }[] = [];
  for (const { first, last } of spans) {
    const previous = joined.at(-1);
    if (previous === undefined || compareBytes(first, previous.last) > 0) joined.push({ first, last });
    else if (compareBytes(last, previous.last) > 0) previous.last = last;
  }
  return joined;
}

function isSingle({ first, last }: KeySpan): boolean {
  return compareBytes(first, last) === 0;
}

function sortedSet(keys: RecordKey[]): RecordKey[] {
  return keys
    .sort(compareBytes)
    .filter((key, i) => i === 0 || compareBytes(key, keys[i - 1] as RecordKey) !== 0);
}
