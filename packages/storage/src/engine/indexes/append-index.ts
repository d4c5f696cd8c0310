/**
 * Indexes a partition's append keys (idempotency keys). Each key maps to its claim: the attempt number and version of
 * the record that holds it. The keys of trimmed records are kept, to recognize retries, until enough higher keys have
 * been trimmed. Keys are strings with one character per byte, without their namespace byte.
 */

import {
  type AppendClaim,
  compareClaims,
  findAppendClaim,
  type IndexRange,
  type KeyClaim,
  LIMITS,
  unpackAppendClaims,
  VERSION_LOWEST,
  type Version,
} from '@mendlog/core';
import { textOfKey } from '../../formats/bytes.ts';
import { Rows } from '../tables/rows.ts';
import type { Tables } from '../tables/tables.ts';
import {
  BUCKET_BYTES,
  BUCKET_ROWS,
  claimOfRun,
  joinKeyRuns,
  type KeyBucket,
  type KeyRun,
  keyOfRun,
  keysWithin,
  SUFFIX_AT,
  sharesKey,
  suffixOf,
} from './append-key-runs.ts';

export interface TrimmedKeys {
  /** The number of trimmed records' keys that the index still holds. */
  count: number;
  highest: string;
  /** Trimmed keys up to this one may have been removed from the index. */
  forgottenTo: string;
  /** Buckets (rows of keys with one prefix) up to this one hold no trimmed keys. */
  sweptTo: string;
}

interface AppendIndexOptions {
  readonly partitionId: number;
  /** The partition's bookkeeping of trimmed keys, which the index updates in place. */
  readonly trimmed: TrimmedKeys;
  readonly runsMax: number;
}

const NO_KEYS: KeyBucket = emptyBucket();
const NO_CLAIMS: Uint8Array = new Uint8Array(0);
const FORGOTTEN: KeyClaim = { attempt: 0, version: VERSION_LOWEST };
/** Trimmed keys are removed only once they exceed their limit by this factor, so that they go in batches. */
const SWEEP_FACTOR = 1.1;
const SWEEP_BUCKETS_MAX = 16_384;

export class AppendIndex {
  readonly rows: Rows<string, KeyBucket>;
  readonly #trimmed: TrimmedKeys;
  readonly #runsMax: number;
  #retried = NO_CLAIMS;
  #retriedBuckets: Set<string> | undefined;

  constructor(tables: Tables, { partitionId, trimmed, runsMax }: AppendIndexOptions) {
    this.rows = new Rows(tables, BUCKET_ROWS, partitionId);
    this.#trimmed = trimmed;
    this.#runsMax = runsMax;
  }

  /** Takes the packed claims of trimmed appends that were retries. See Store.retriedAppends(). */
  setRetried(packed: Uint8Array): void {
    this.#retried = packed;
    this.#retriedBuckets = new Set(
      unpackAppendClaims(packed).map(({ id }) => textOfKey(id, 0, BUCKET_BYTES)),
    );
  }

  /** Returns the highest claim on a key, whether its record is live or trimmed. */
  claim(key: string): KeyClaim | undefined {
    const name = key.slice(0, BUCKET_BYTES);
    const [number, suffix] = [key.charCodeAt(BUCKET_BYTES), key.slice(SUFFIX_AT)];
    const { runs = [], hasOverflow } = this.rows.get(name) ?? {};
    let highest = this.#retriedBuckets?.has(name)
      ? findAppendClaim(this.#retried, Buffer.from(key, 'latin1'))
      : (undefined as KeyClaim | undefined);
    for (const run of hasOverflow ? runs.concat(this.rows.get(key)?.runs ?? []) : runs) {
      const index = number - run.number;
      if (index < 0 || index >= run.keys || suffixOf(run, index) !== suffix) continue;
      const claim = claimOfRun(run, index);
      if (highest === undefined || compareClaims(claim, highest) > 0) highest = claim;
    }
    return highest ?? (key <= this.#trimmed.forgottenTo ? FORGOTTEN : undefined);
  }

  /**
   * Whether the bucket `name` may have a claim on any key of the run. False proves that there is no competing claim.
   */
  mayHold(name: string, run: KeyRun): boolean {
    const { runs, hasOverflow } = this.rows.get(name) ?? NO_KEYS;
    return (
      hasOverflow || this.#retriedBuckets?.has(name) === true || runs.some((held) => sharesKey(held, run))
    );
  }

  /**
   * Adds a run of keys to the bucket `name`, or to a row per key if the bucket is full. Returns the names of the rows
   * used.
   */
  add(name: string, run: KeyRun): string[] {
    const bucket = this.rows.edit(name, emptyBucket);
    const { runs } = bucket;
    const last = runs.at(-1);
    const joined = last && joinKeyRuns(last, run);
    if (joined !== undefined || runs.length < this.#runsMax) {
      runs[runs.length - (joined ? 1 : 0)] = joined ?? run;
      return [name];
    }
    bucket.hasOverflow = true;
    return Array.from({ length: run.keys }, (_, i) => {
      const key = keyOfRun(name, run, i);
      this.rows
        .edit(key, emptyBucket)
        .runs.push(...keysWithin(run, { from: run.counter + i, to: run.counter + i }));
      return key;
    });
  }

  /** Finds the append key of the record with this version, by searching the rows in `names`. */
  keyOf(
    names: readonly string[],
    version: Version,
  ): { key: string; attempt: number; name: string } | undefined {
    for (const name of names) {
      const run = this.rows.get(name)?.runs.find((one) => hasVersion(one, version));
      if (run !== undefined)
        return { key: keyOfRun(name, run, version.counter - run.counter), attempt: run.attempt, name };
    }
    return undefined;
  }

  /** Whether the rows in `names` have a key with this attempt number for a record in the counter range. */
  hasAttempt(names: readonly string[], counters: IndexRange, attempt: number): boolean {
    return names.some((name) =>
      this.rows
        .get(name)
        ?.runs.some((run) => run.attempt === attempt && keysWithin(run, counters).length > 0),
    );
  }

  remove(names: readonly string[], version: Version): void {
    const { name } = this.keyOf(names, version) ?? {};
    if (name === undefined) return;
    const below = { from: 0, to: version.counter - 1 };
    this.#replace(name, (run) =>
      hasVersion(run, version) ? [...keysWithin(run, below), ...keysAbove(run, version.counter)] : [run],
    );
  }

  /**
   * Counts the keys of the records in a counter range as trimmed. All lower counters must be trimmed already. Returns
   * the claims of those that were retries.
   */
  trim(names: readonly string[], counters: IndexRange): AppendClaim[] {
    const trimmed = this.#trimmed;
    const retries: AppendClaim[] = [];
    for (const name of names) {
      for (const run of this.#runsWithin(name, counters)) {
        trimmed.count += run.keys;
        trimmed.highest = higherKey(trimmed.highest, keyOfRun(name, run, run.keys - 1));
        for (let i = 0; run.attempt > 0 && i < run.keys; i++)
          retries.push({ id: Buffer.from(keyOfRun(name, run, i), 'latin1'), ...claimOfRun(run, i) });
      }
      if (name <= trimmed.sweptTo) this.#forget(name, counters.to);
    }
    return retries;
  }

  /** Forgets the lowest trimmed keys, if there are too many. */
  sweep(cleanedTo: number): void {
    const trimmed = this.#trimmed;
    if (trimmed.count <= SWEEP_FACTOR * LIMITS.trimmedAppendsMax) return;
    let left = SWEEP_BUCKETS_MAX;
    for (const [name] of this.rows.entries(trimmed.sweptTo)) {
      const keys = this.#runsWithin(name, { from: 0, to: cleanedTo }).reduce((sum, run) => sum + run.keys, 0);
      if (left-- === 0 || trimmed.count - keys < LIMITS.trimmedAppendsMax) return;
      this.#forget(name, cleanedTo);
      trimmed.sweptTo = name;
    }
  }

  #forget(name: string, cleanedTo: number): void {
    const trimmed = this.#trimmed;
    const runs = this.#runsWithin(name, { from: 0, to: cleanedTo });
    for (const run of runs) {
      trimmed.count -= run.keys;
      trimmed.forgottenTo = higherKey(trimmed.forgottenTo, keyOfRun(name, run, run.keys - 1));
    }
    if (runs.length > 0) this.#replace(name, (run) => keysAbove(run, cleanedTo));
  }

  #runsWithin(name: string, counters: IndexRange): KeyRun[] {
    return this.rows.get(name)?.runs.flatMap((run) => keysWithin(run, counters)) ?? [];
  }

  #replace(name: string, kept: (run: KeyRun) => KeyRun[]): void {
    const bucket = this.rows.edit(name);
    bucket.runs = bucket.runs.flatMap(kept);
    if (bucket.runs.length === 0 && !bucket.hasOverflow) this.rows.delete(name);
  }
}

export function higherKey(a: string, b: string): string {
  return a > b ? a : b;
}

function emptyBucket(): KeyBucket {
  return { runs: [], hasOverflow: false };
}

function hasVersion(run: KeyRun, { counter, origin }: Version): boolean {
  return counter >= run.counter && counter < run.counter + run.keys && origin === run.origin;
}

function keysAbove(run: KeyRun, counter: number): KeyRun[] {
  return keysWithin(run, { from: counter + 1, to: Number.MAX_SAFE_INTEGER });
}
