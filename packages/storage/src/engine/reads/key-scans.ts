/**
 * Lists put keys. A scan reads the put index, joins its tombstones into short runs, which are cached, and joins those
 * into the runs that were asked for.
 */

import {
  endsRun,
  joinDigests,
  type KeyRange,
  type KeyScan,
  type KeyScanPage,
  LIMITS,
  lowerBound,
  PUT_NAMESPACE,
  pageOfKeys,
  type RecordKey,
  RUN_BITS,
} from '@mendlog/core';
import { textOfKey } from '../../formats/bytes.ts';
import { higherKey } from '../indexes/append-index.ts';
import { findRecord } from '../indexes/find-records.ts';
import type { Partition } from '../indexes/partition.ts';
import type { KeyRun } from '../indexes/tombstone-run-cache.ts';
import { recordKeyOf } from './key-reads.ts';

/** The keys from `from` on for which `includes` holds. */
interface Interval {
  readonly from: string;
  readonly includes: (name: string) => boolean;
}

/** The index rows after which a scan ends its page. Cached runs do not count. */
export const SCANNED_ROWS_MAX = 4096;
const FIRST_BATCH_ROWS = 64;
/** The distance between sampled keys. It is prime, so that regular patterns of deletes rarely match it. */
const SAMPLE_STRIDE = 17;
/** A shorter run is not worth caching, unless longer ones may follow it directly. */
const CACHED_KEYS_MIN = 16;

export function listPutKeys({ puts }: Partition, range: KeyRange): RecordKey[] {
  const { from, includes } = intervalOf(range);
  return puts.keys(from, range.limit, 1, includes).map(keyOf);
}

export function scanPutKeys(partition: Partition, scan: KeyScan): KeyScanPage {
  const { limit, spans } = scan;
  const whole = intervalOf(scan);
  if (spans === undefined) {
    const names = partition.puts.keys(whole.from, limit, 1, whole.includes);
    if (!areMostlyDeleted(partition, names)) return pageOfKeys(names.map(keyOf), limit);
  }
  const intervals = spans?.map((span): Interval => {
    const last = nameOf(span.last);
    const includes = (name: string): boolean => name <= last && whole.includes(name);
    return { from: higherKey(whole.from, nameOf(span.first)), includes };
  });
  return new Scanner(partition, scan).page(intervals ?? [whole]);
}

class Scanner {
  readonly #partition: Partition;
  readonly #scan: KeyScan;
  readonly #usesCache: boolean;
  readonly #keys: string[] = [];
  readonly #runs: KeyRun[] = [];
  readonly #toCache: KeyRun[] = [];
  /** The unfinished short run, and the unfinished run of the page, which ends before it. */
  #short: KeyRun | undefined;
  #long: KeyRun | undefined;
  /** The cached run that was added last, which need not be cached again. */
  #cached: KeyRun | undefined;
  #rows = 0;

  constructor(partition: Partition, scan: KeyScan) {
    this.#partition = partition;
    this.#scan = scan;
    this.#usesCache = scan.runBits >= RUN_BITS.short;
  }

  page(intervals: readonly Interval[]): KeyScanPage {
    let last: string | undefined;
    for (const interval of intervals) {
      last = this.#read(interval);
      this.#endRuns();
      if (last !== undefined) break;
    }
    this.#partition.runCache.add(this.#partition.id, this.#toCache);
    return {
      keys: this.#keys.map(keyOf),
      runs: this.#runs.map(({ first, last, digest }) => ({ first: keyOf(first), last: keyOf(last), digest })),
      last: last === undefined ? undefined : keyOf(last),
    };
  }

  /** Adds an interval to the page. Returns the last key that it has read, if the page is full. */
  #read({ from: start, includes }: Interval): string | undefined {
    const { puts, runCache, id } = this.#partition;
    const cache = this.#usesCache ? runCache.runsOf(id) : [];
    let from = start;
    let at = lowerBound(cache.length, (i) => (cache[i] as KeyRun).first < start);
    for (let batch = FIRST_BATCH_ROWS; ;) {
      const candidate = cache[at];
      const cached = candidate !== undefined && includes(candidate.last) ? candidate : undefined;
      if (cached === undefined || cached.from > from) {
        // A corrupt key may be out of order, and must not become the bound of a run.
        const isNext = (name: string): boolean =>
          name >= from && (cached === undefined || name < cached.first);
        const names = puts.keys(from, batch, 1, (name) => includes(name) && isNext(name));
        for (const name of names) {
          from = this.#addRow(name, from);
          if (this.#isFull) return name;
        }
        if (names.length === batch) {
          batch = Math.min(2 * batch, LIMITS.rangesMax);
          continue;
        }
        if (cached === undefined) return undefined;
      }
      this.#addTombstones(cached.from > from ? { ...cached, from } : cached, cached);
      if (this.#isFull) return cached.last;
      from = cached.next;
      at++;
    }
  }

  /** Whether the page must end. It leaves room for the unfinished run. */
  get #isFull(): boolean {
    return (
      this.#keys.length >= this.#scan.limit ||
      this.#runs.length >= LIMITS.rangesMax - 1 ||
      this.#rows >= SCANNED_ROWS_MAX
    );
  }

  /** Adds the first key from `from` on. Returns where the next one may begin. */
  #addRow(name: string, from: string): string {
    const put = this.#partition.puts.get(name);
    const next = `${name}\0`;
    this.#rows++;
    // A trim leaves a key in the index if it cannot read the put.
    // @mutation trimmed-key-scanned
    if (put !== undefined && put.counter <= this.#partition.row.cleanedTo) return next;
    const tag = tombstoneTag(this.#partition, name, put);
    if (tag !== undefined)
      this.#addTombstones({ from, first: name, last: name, next, count: 1, digest: tag, lastTag: tag });
    else {
      this.#endRuns();
      this.#keys.push(name);
    }
    return next;
  }

  #addTombstones(run: KeyRun, cached?: KeyRun): void {
    this.#short = joined(this.#short, run);
    this.#cached = cached;
    const { runBits } = this.#scan;
    if (endsRun(run.lastTag, runBits)) this.#endRuns();
    else if (endsRun(run.lastTag, RUN_BITS.short)) this.#endShortRun();
  }

  #endShortRun(): void {
    const run = this.#short;
    if (run === undefined) return;
    const isWorthCaching = run.count >= CACHED_KEYS_MIN || endsRun(run.lastTag, RUN_BITS.short);
    if (this.#usesCache && run !== this.#cached && isWorthCaching) this.#toCache.push(run);
    this.#long = joined(this.#long, run);
    this.#short = undefined;
  }

  #endRuns(): void {
    this.#endShortRun();
    if (this.#long !== undefined) this.#runs.push(this.#long);
    this.#long = undefined;
  }
}

function joined(a: KeyRun | undefined, b: KeyRun): KeyRun {
  if (a === undefined) return b;
  const { last, next, lastTag } = b;
  const digest = joinDigests(a.digest, b.digest);
  return { from: a.from, first: a.first, last, next, count: a.count + b.count, digest, lastTag };
}

/**
 * Whether over two thirds of a sample of these keys are deleted. Otherwise a scan, which reads the row of each live key
 * too, costs more than it saves.
 */
function areMostlyDeleted(partition: Partition, names: readonly string[]): boolean {
  let liveLeft = Math.ceil(names.length / SAMPLE_STRIDE) / 3;
  for (let i = 0; i < names.length && liveLeft > 0; i += SAMPLE_STRIDE)
    if (tombstoneTag(partition, names[i] as string) === undefined) liveLeft--;
  return liveLeft > 0;
}

/** The record hash of a key's tombstone, if it has one. The index tells, so no block is read. */
function tombstoneTag(
  partition: Partition,
  name: string,
  put = partition.puts.get(name),
): Uint8Array | undefined {
  // A size of 0 marks a placeholder for a lost record.
  if (put === undefined || put.bytes === 0) return undefined;
  return findRecord(partition, put)?.run.kind === 'tombstone' ? put.tag : undefined;
}

function intervalOf({ prefix, after }: KeyRange): Interval {
  const start = nameOf(prefix);
  return {
    from: after === undefined ? start : higherKey(start, `${nameOf(after)}\0`),
    includes: (name) => name.startsWith(start),
  };
}

function nameOf(key: RecordKey): string {
  return textOfKey(key, 1, key.length);
}

function keyOf(name: string): RecordKey {
  return recordKeyOf(PUT_NAMESPACE, name);
}
