/**
 * A key scan lists put keys, and stands in for each run of deleted ones with a digest of their tombstones. A tombstone's
 * hash decides whether a run ends with it, so replicas cut their runs alike, except around the keys where they differ.
 */
import type { KeyRange } from './key-pages.ts';
import type { RecordKey } from './record-key.ts';

/** The keys from `first` to `last`, both included. */
export interface KeySpan {
  readonly first: RecordKey;
  readonly last: RecordKey;
}

/** A span in which every key that the store has is deleted. It begins and ends with such a key. */
export interface TombstoneRun extends KeySpan {
  /** The XOR of the tombstones' record hashes. */
  readonly digest: Uint8Array;
}

export interface KeyScan extends KeyRange {
  /**
   * A run ends at each tombstone whose record hash begins with this many zero bits, so it has about `2 ** runBits`
   * keys. Otherwise it ends only before a listed key, and at the end of a span or page.
   */
  readonly runBits: number;
  /** Restricts the range to these spans, which ascend and do not overlap. */
  readonly spans?: readonly KeySpan[] | undefined;
}

/** Every key that the store has in the range, up to `last`, is either in `keys` or in one of the `runs`. */
export interface KeyScanPage {
  /** At most `limit` keys, ascending. They include all live keys, and may include deleted ones. */
  readonly keys: readonly RecordKey[];
  /** At most 1,024 runs, ascending. */
  readonly runs: readonly TombstoneRun[];
  /** The last key that the page covers. Undefined only if no key of the range follows. */
  readonly last?: RecordKey | undefined;
}

/** The values of `runBits` with which a listing narrows down a difference between replicas. */
export const RUN_BITS = { long: 12, short: 6, single: 0 } as const;

/** Whether a run ends at the tombstone with this record hash. `runBits` is at most 16. */
export function endsRun(tag: Uint8Array, runBits: number): boolean {
  return (((tag[0] as number) << 8) | (tag[1] as number)) >> (16 - runBits) === 0;
}

/** The digest of two runs together. The digest of a single tombstone is its record hash. */
export function joinDigests(a: Uint8Array, b: Uint8Array): Uint8Array {
  const joined = new Uint8Array(a.length);
  for (let i = 0; i < a.length; i++) joined[i] = (a[i] as number) ^ (b[i] as number);
  return joined;
}

/** A result of Store.listKeys() as the page of a scan. */
export function pageOfKeys(keys: readonly RecordKey[], limit: number): KeyScanPage {
  return { keys, runs: [], last: keys.length < limit ? undefined : keys.at(-1) };
}
