/** Finds the key that a record holds: from its frame or, if that is corrupt, from the index. */
import { compareVersions, formatVersion, type Version } from '@mendlog/core';
import { isAppendKey, keyOfFrame } from '../bytes/key-text.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { LogEntry } from '../log/log-entry.js';
import type { IndexReader } from './index-reader.js';
import type { PackedLog } from './packed-ranges.js';
import type { IndexedClaim } from './table-keys.js';

/** Keys scanned per page. */
const KEYS_PAGE = 1000;

/** Returns a record's frame, or undefined if it is corrupt. */
export type FrameOf = (partitionId: number, record: LocatedRecord) => Uint8Array | undefined;

export class RecordKeys {
  readonly #index: Pick<IndexReader, 'holderFinder' | 'holders' | 'appendHolders'>;
  readonly #frameOf: FrameOf;
  readonly #entryOf: PackedLog['entryOf'];

  constructor(
    index: Pick<IndexReader, 'holderFinder' | 'holders' | 'appendHolders'>,
    { frameOf, entryOf }: { readonly frameOf: FrameOf; readonly entryOf: PackedLog['entryOf'] },
  ) {
    this.#index = index;
    this.#frameOf = frameOf;
    this.#entryOf = entryOf;
  }

  /** The key and attempt of a keyed record, or undefined if its frame is corrupt. */
  keyOf(partitionId: number, record: LocatedRecord): { key: string; attempt: number } | undefined {
    const frame = this.#frameOf(partitionId, record);
    return frame && keyOfFrame(frame);
  }

  /** The keys that these records currently hold. */
  heldBy(partitionId: number, records: readonly LocatedRecord[]): [key: string, holder: IndexedClaim][] {
    const held: [string, IndexedClaim][] = [];
    const corrupt: Version[] = [];
    const keyed = records.filter(({ hasKey }) => hasKey);
    const keys = this.#keysOf(partitionId, keyed);
    const holderOf = this.#index.holderFinder(partitionId);
    for (const [i, record] of keyed.entries()) {
      const key = keys[i];
      const holder = key === undefined ? undefined : holderOf(key);
      if (key === undefined) corrupt.push(record.version);
      else if (holder !== undefined && compareVersions(holder.version, record.version) === 0)
        held.push([key, holder]);
    }
    for (const { key, claim } of this.search(partitionId, corrupt).values()) held.push([key, claim]);
    return held;
  }

  /** Reads each entry once for a run of its records. It stays valid because nothing else is read meanwhile. */
  #keysOf(partitionId: number, records: readonly LocatedRecord[]): (string | undefined)[] {
    let entry: LogEntry | undefined;
    return records.map((record, i) => {
      if (record.arrival !== records[i - 1]?.arrival) entry = this.#entryOf(record.arrival, partitionId);
      const place = entry?.placeOf(record.ordinal);
      if (entry !== undefined && place !== undefined)
        return this.keyOf(partitionId, { ...record, entry, place })?.key;
      entry = undefined;
      return this.keyOf(partitionId, record)?.key;
    });
  }

  /** Scans a partition's keys for those held by these versions. The result is keyed by formatted version. */
  search(
    partitionId: number,
    versions: readonly Version[],
  ): Map<string, { key: string; claim: IndexedClaim }> {
    const wanted = new Set(versions.map(formatVersion));
    const found = new Map<string, { key: string; claim: IndexedClaim }>();
    for (const holder of this.#index.appendHolders(partitionId, versions))
      found.set(formatVersion(holder.claim.version), holder);
    for (let after: string | undefined = ''; after !== undefined && found.size < wanted.size; ) {
      const page = this.#index.holders(partitionId, after, KEYS_PAGE);
      for (const holder of page) {
        const name = formatVersion(holder.claim.version);
        if (wanted.has(name)) found.set(name, holder);
      }
      const last = page.at(-1)?.key;
      // Append keys come last.
      after = last === undefined || isAppendKey(last) ? undefined : last;
    }
    return found;
  }
}
