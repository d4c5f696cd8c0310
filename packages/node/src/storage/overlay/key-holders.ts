/**
 * Tracks the holder of each key in the overlay: the record with the highest claim. Earlier holders are kept
 * while that record is unflushed or may still fail.
 */
import { compareClaims, type KeyClaim } from '@mendlog/core';
import { compareAppendKeyTo } from '../bytes/append-keys.js';
import { isAppendKey } from '../bytes/key-text.js';
import { lowerBound } from '../bytes/lower-bound.js';
import type { Run } from '../log/located-record.js';
import { type ArrivalLink, latestBy, without } from './arrival-chain.js';

export interface KeyHolder extends KeyClaim {
  readonly arrival: number;
}

interface ChainedHolder extends KeyHolder, ArrivalLink<ChainedHolder> {}

/**
 * The keys of one partition. Append keys above all earlier ones are searched in place, in the entries: they
 * had no previous holder, and a string and a claim for each would stay in memory until indexed.
 */
export class KeyHolders {
  readonly #holders = new Map<string, ChainedHolder>();
  /** Runs of records with ascending append keys, each run above the previous one. */
  #appends: Run[] = [];

  get isEmpty(): boolean {
    return this.#holders.size === 0 && this.#appends.length === 0;
  }

  get hasPutKey(): boolean {
    for (const key of this.#holders.keys()) if (!isAppendKey(key)) return true;
    return false;
  }

  /** All put keys and some append keys, in any order. */
  keys(): Iterable<string> {
    return this.#holders.keys();
  }

  /** Adds a record whose claim is above the current holder's. */
  put(key: string, { attempt, version, arrival }: KeyHolder): void {
    this.#holders.set(key, { attempt, version, arrival, before: this.#holders.get(key) });
  }

  /** Adds a run whose append keys ascend from above all earlier ones. */
  putAppends(run: Run): void {
    this.#appends.push(run);
  }

  /** Returns the holder as of arrival `arrivedBy`; by default the latest. */
  find(key: string, arrivedBy = Number.POSITIVE_INFINITY): KeyHolder | undefined {
    return latestBy(this.#holders.get(key), arrivedBy) ?? this.#findAppend(key, arrivedBy);
  }

  /** Removes the holders whose arrival number matches. */
  forget(isGone: (arrival: number) => boolean): void {
    if (this.#appends.length > 0) this.#appends = this.#appends.filter(({ arrival }) => !isGone(arrival));
    for (const [key, last] of this.#holders) {
      const left = without(last, isGone);
      if (left === undefined) this.#holders.delete(key);
      else if (left !== last) this.#holders.set(key, left);
    }
  }

  #findAppend(key: string, arrivedBy: number): KeyHolder | undefined {
    if (this.#appends.length === 0 || !isAppendKey(key)) return undefined;
    const isBelow = ({ entry }: Run, place: number) =>
      compareAppendKeyTo(entry.bytes, entry.appendKeyAt(place), key) < 0;
    const at = lowerBound(this.#appends.length, (i) => {
      const run = this.#appends[i] as Run;
      return isBelow(run, run.to - 1);
    });
    const run = this.#appends[at];
    if (run === undefined || run.arrival > arrivedBy) return undefined;
    const { entry, from, to, arrival } = run;
    const place = from + lowerBound(to - from, (i) => isBelow(run, from + i));
    const keyAt = entry.appendKeyAt(place);
    if (compareAppendKeyTo(entry.bytes, keyAt, key) !== 0) return undefined;
    return { attempt: entry.bytes[keyAt - 1] as number, version: entry.version(place), arrival };
  }
}

/** Whether the holder's claim is higher, in which case the claiming record is rejected. */
export function isSuperseded(claim: KeyClaim, holder: KeyClaim | undefined): boolean {
  return holder !== undefined && compareClaims(holder, claim) > 0;
}
