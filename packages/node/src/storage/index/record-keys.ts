/** Finds the key that a record holds: from its frame or, if that is corrupt, from the index. */
import { compareVersions, formatVersion, type Version } from '@mendlog/core';
import { keyOfFrame } from '../bytes/key-text.js';
import type { LocatedRecord } from '../log/located-record.js';
import type { IndexReader } from './index-reader.js';
import type { IndexedClaim } from './table-keys.js';

/** Keys scanned per page. */
const KEYS_PAGE = 1000;

/** Returns a record's frame, or undefined if it is corrupt. */
export type FrameOf = (partitionId: number, record: LocatedRecord) => Uint8Array | undefined;

export class RecordKeys {
  readonly #index: Pick<IndexReader, 'holder' | 'holders'>;
  readonly #frameOf: FrameOf;

  constructor(index: Pick<IndexReader, 'holder' | 'holders'>, frameOf: FrameOf) {
    this.#index = index;
    this.#frameOf = frameOf;
  }

  /** The key and attempt of a keyed record, or undefined if its frame is corrupt. */
  keyOf(partitionId: number, record: LocatedRecord): { key: string; attempt: number } | undefined {
    const frame = this.#frameOf(partitionId, record);
    return frame && keyOfFrame(frame);
  }

  /** The key that a record currently holds, if any. */
  heldBy(partitionId: number, record: LocatedRecord): [key: string, holder: IndexedClaim][] {
    if (!record.hasKey) return [];
    const key =
      this.keyOf(partitionId, record)?.key ??
      this.search(partitionId, [record.version]).get(formatVersion(record.version))?.key;
    const holder = key === undefined ? undefined : this.#index.holder(partitionId, key);
    if (key === undefined || holder === undefined) return [];
    return compareVersions(holder.version, record.version) === 0 ? [[key, holder]] : [];
  }

  /** Scans a partition's keys for those held by these versions. The result is keyed by formatted version. */
  search(
    partitionId: number,
    versions: readonly Version[],
  ): Map<string, { key: string; claim: IndexedClaim }> {
    const wanted = new Set(versions.map(formatVersion));
    const found = new Map<string, { key: string; claim: IndexedClaim }>();
    for (let after: string | undefined = ''; after !== undefined && found.size < wanted.size; ) {
      const page = this.#index.holders(partitionId, after, KEYS_PAGE);
      for (const holder of page) {
        const name = formatVersion(holder.claim.version);
        if (wanted.has(name)) found.set(name, holder);
      }
      after = page.length < KEYS_PAGE ? undefined : page.at(-1)?.key;
    }
    return found;
  }
}
