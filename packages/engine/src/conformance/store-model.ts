/** A record-level model of the storage port, against which the randomised case checks an engine. */
import {
  APPEND_NAMESPACE,
  compareClaims,
  compareTags,
  formatVersion,
  frameKey,
  frameVersion,
  type KeyClaim,
  type RecordKey,
  type RecordSource,
  type VersionRange,
} from '@mendlog/core';
import { show } from './expect.ts';
import { byVersion, framesWithin } from './test-records.ts';

interface Kept extends KeyClaim {
  readonly frame: Uint8Array;
  readonly tag: Uint8Array;
  /** The key as a string; undefined for a keyless record. */
  readonly key: string | undefined;
  readonly isTombstone: boolean;
}

export type Refusal = 'trimmed' | 'fenced' | 'purged';

export class PartitionModel {
  head = 0;
  trimmedTo = 0;
  fencedTo = 0;
  purgedTo = 0;
  readonly #records = new Map<string, Kept>();
  /** The claims of trimmed appends. Lower attempts are not stored. */
  readonly #trimmedAppends = new Map<string, KeyClaim>();

  /** Applies a record. Returns whether it was rejected, added as a new version, or neither. */
  take(frame: Uint8Array, tag: Uint8Array, source: RecordSource): 'nothing' | 'added' | Refusal {
    const version = frameVersion(frame);
    const found = frameKey(frame);
    const record = {
      frame,
      tag,
      version,
      key: found && show(found.key),
      attempt: found?.attempt ?? 0,
      isTombstone: found?.isTombstone === true,
    };
    if (version.counter <= this.trimmedTo) return 'trimmed';
    const holder = record.key === undefined ? undefined : this.#holderOf(record.key);
    const last = holder ?? this.#trimmedAppends.get(record.key ?? '');
    if (last !== undefined && compareClaims(last, record) > 0) return 'nothing';
    const existing = this.#records.get(formatVersion(version));
    if (existing !== undefined && compareTags(existing.tag, tag) >= 0) return 'nothing';
    const { counter } = version;
    if (existing === undefined && source === 'write' && counter <= this.fencedTo) return 'fenced';
    const isAlive = typeof source !== 'string' && source.purgedTo >= this.purgedTo && !record.isTombstone;
    if (existing === undefined && counter <= this.purgedTo && !isAlive) return 'purged';
    if (holder !== undefined) this.#records.delete(formatVersion(holder.version));
    this.#records.set(formatVersion(version), record);
    return existing === undefined ? 'added' : 'nothing';
  }

  /** Ends a batch. Records superseded within it count as never stored. */
  settle(): void {
    for (const { version } of this.#records.values()) this.head = Math.max(this.head, version.counter);
  }

  trim(counter: number): void {
    this.trimmedTo = Math.max(this.trimmedTo, counter);
    this.head = Math.max(this.head, counter);
    for (const [text, record] of this.#records) {
      if (record.version.counter > this.trimmedTo) continue;
      this.#records.delete(text);
      if (frameKey(record.frame)?.key[0] === APPEND_NAMESPACE)
        this.#trimmedAppends.set(record.key ?? '', record);
    }
  }

  fence(counter: number): void {
    this.fencedTo = Math.max(this.fencedTo, counter);
    this.head = Math.max(this.head, counter);
  }

  purge(counter: number): void {
    if (counter <= this.purgedTo) return;
    const knowsAll = this.fencedTo >= counter;
    this.fence(counter);
    this.purgedTo = counter;
    for (const [text, { version, isTombstone }] of this.#records)
      if (version.counter <= counter && (isTombstone || !knowsAll)) this.#records.delete(text);
  }

  /** All frames, in ascending version order. */
  frames(): Uint8Array[] {
    return [...this.#records.values()].map(({ frame }) => frame).sort(byVersion);
  }

  /** All records of the range, in its order. */
  within(range: Omit<VersionRange, 'limit'>): Uint8Array[] {
    return framesWithin(this.frames(), range);
  }

  holders(keys: readonly RecordKey[]): Uint8Array[] {
    return keys.flatMap((key) => this.#holderOf(show(key))?.frame ?? []);
  }

  #holderOf(key: string): Kept | undefined {
    return [...this.#records.values()].find((record) => record.key === key);
  }
}
