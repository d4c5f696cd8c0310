/**
 * Stores append keys compactly, as runs. A writer's consecutive keys count up in their eighth byte, in step with the
 * counters of its records. The keys that share their first 7 bytes form a "bucket", which is one database row.
 *
 *   key = bucket 7 | number u8 | suffix 8
 */

import { APPEND_KEY_BYTES, type IndexRange, type KeyClaim, type Version } from '@mendlog/core';
import { textOfKey } from '../../formats/bytes.ts';
import { TEXT_KEYS, tupleFormat } from '../tables/row-format.ts';
import type { RowsFormat } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';

export const BUCKET_BYTES = 7;
export const SUFFIX_AT = BUCKET_BYTES + 1;
export const SUFFIX_BYTES = APPEND_KEY_BYTES - SUFFIX_AT;

/** A run of consecutive append keys in one bucket. `counter`, `origin` and `number` are those of the first key. */
export interface KeyRun extends Version {
  readonly number: number;
  readonly keys: number;
  readonly attempt: number;
  /**
   * The last 8 bytes of the keys, as one character per byte: either one suffix that all keys share, or one for each
   * key, as in writes made with an access token.
   */
  readonly suffixes: string;
}

export interface KeyBucket {
  runs: KeyRun[];
  /** Whether the bucket was full, so that some of its keys are in rows of their own, named by the whole key. */
  hasOverflow: boolean;
}

export const BUCKET_ROWS: RowsFormat<string, KeyBucket> = {
  table: TABLES.appends,
  keys: TEXT_KEYS,
  values: tupleFormat(
    ({ runs, hasOverflow }: KeyBucket) => {
      // What a run shares with the previous one is left out.
      const packed = runs.map(({ number, keys, attempt, counter, origin, suffixes }, i) => {
        const previous = runs[i - 1];
        const ownSuffixes = suffixes === previous?.suffixes ? null : Buffer.from(suffixes, 'latin1');
        return [
          number,
          keys,
          attempt,
          counter - (previous?.counter ?? 0),
          origin === previous?.origin ? null : origin,
          ownSuffixes,
        ] as const;
      });
      return [packed, hasOverflow] as const;
    },
    ([packed, hasOverflow]) => {
      let [counter, origin, suffixes] = [0, '', ''];
      const runs = packed.map(([number, keys, attempt, step, ownOrigin, ownSuffixes]) => {
        counter += step;
        origin = ownOrigin ?? origin;
        if (ownSuffixes !== null) suffixes = textOfKey(ownSuffixes, 0, ownSuffixes.length);
        return { counter, origin, number, keys, attempt, suffixes };
      });
      return { runs, hasOverflow };
    },
  ),
  cachedBytes: ({ runs }) => runs.reduce((sum, { suffixes }) => sum + 120 + suffixes.length, 200),
};

export function suffixOf({ suffixes }: KeyRun, index: number): string {
  return suffixes.length === SUFFIX_BYTES
    ? suffixes
    : suffixes.slice(index * SUFFIX_BYTES, (index + 1) * SUFFIX_BYTES);
}

/** Returns the key at an index of a run. `bucket` may also be a whole key, of which only the prefix is used. */
export function keyOfRun(bucket: string, run: KeyRun, index: number): string {
  return bucket.slice(0, BUCKET_BYTES) + String.fromCharCode(run.number + index) + suffixOf(run, index);
}

export function claimOfRun({ attempt, counter, origin }: KeyRun, index: number): KeyClaim {
  return { attempt, version: { counter: counter + index, origin } };
}

/** Returns the part of a run within a counter range, as an array of one run or none. */
export function keysWithin(run: KeyRun, { from, to }: IndexRange): KeyRun[] {
  const { counter, origin, number, attempt, suffixes: all } = run;
  const [start, end] = [Math.max(0, from - counter), Math.min(run.keys, to - counter + 1)];
  if (start >= end) return [];
  const suffixes = all.length === SUFFIX_BYTES ? all : all.slice(start * SUFFIX_BYTES, end * SUFFIX_BYTES);
  return [{ counter: counter + start, origin, number: number + start, keys: end - start, attempt, suffixes }];
}

/** Whether two runs of the same bucket have a key in common. */
export function sharesKey(a: KeyRun, b: KeyRun): boolean {
  const end = Math.min(a.number + a.keys, b.number + b.keys);
  for (let number = Math.max(a.number, b.number); number < end; number++)
    if (suffixOf(a, number - a.number) === suffixOf(b, number - b.number)) return true;
  return false;
}

/** Joins two runs into one. Returns undefined unless `next` continues `run`. */
export function joinKeyRuns(run: KeyRun, next: KeyRun): KeyRun | undefined {
  const { counter, origin, number, keys, attempt } = run;
  if (next.number !== number + keys || next.counter !== counter + keys) return undefined;
  if (next.origin !== origin || next.attempt !== attempt) return undefined;
  const isShared = run.suffixes.length === SUFFIX_BYTES && run.suffixes === next.suffixes;
  const suffixes = isShared ? run.suffixes : run.suffixes + next.suffixes;
  if (!isShared && suffixes.length !== (keys + next.keys) * SUFFIX_BYTES) return undefined;
  return { counter, origin, number, keys: keys + next.keys, attempt, suffixes };
}
