/**
 * Resolves conflicts among a step's records and the index, in arrival order: for one version the higher tag
 * (record hash) wins, and for one key the higher claim.
 *
 * Replaced puts are not read. The key table stores a prefix of each holder's hash, which distinguishes it from
 * a different record with the same version. Appends are rarely replaced, so their frames are read instead.
 */
import { compareTags, compareVersions, type Version } from '@mendlog/core';
import { isAppendKey } from '../bytes/key-text.js';
import type { LocatedRecord, Run } from '../log/located-record.js';
import type { LogEntry } from '../log/log-entry.js';
import { isSuperseded } from '../overlay/key-holders.js';
import type { PartitionChange, PartitionView } from './partition-view.js';
import { type IndexedClaim, markAt } from './table-keys.js';

/** A record that is live, or was until it was replaced. */
interface Place {
  readonly record: LocatedRecord;
  /** The key, if known. For an indexed record it is read on demand. */
  readonly key: string | undefined;
  isIn: boolean;
  /** The next record with the same counter. */
  readonly next: Place | undefined;
}

interface Holder extends IndexedClaim {
  /** Set if the record arrived in this step. */
  readonly place?: Place;
}

export class ContestedRecords {
  readonly #view: PartitionView;
  /** Every record accepted in this step or looked up in the index, by counter. */
  readonly #places = new Map<number, Place>();
  readonly #keys = new Map<string, Holder | undefined>();
  readonly #arrived: Place[] = [];
  readonly #removed: LocatedRecord[] = [];
  readonly #dead: LocatedRecord[] = [];
  readonly #compactable = new Set<number>();
  /** The highest counter seen. */
  #highest: number;

  constructor(view: PartitionView) {
    this.#view = view;
    this.#highest = view.head;
  }

  take(record: LocatedRecord): void {
    const { version, tag } = record;
    const named = record.hasKey ? this.#view.keyOf(record) : undefined;
    const holder = named && this.#holder(named.key);
    const duplicate = version.counter > this.#highest ? undefined : this.#find(version);
    const isRefused =
      (named !== undefined && isSuperseded({ attempt: named.attempt, version }, holder)) ||
      (duplicate?.isIn === true && compareTags(duplicate.record.tag, tag) > 0);
    if (isRefused) {
      this.#dead.push(record);
      return;
    }
    if (duplicate?.isIn === true) this.#evict(duplicate);
    if (named !== undefined && holder !== undefined && compareVersions(holder.version, version) !== 0) {
      const held = this.#heldBy(named.key, holder);
      if (held !== undefined) {
        this.#takeOut(held);
        if (compareVersions(held.record.version, version) > 0) this.#compactable.add(held.record.arrival);
      }
    }
    const place = this.#track(record, named?.key);
    this.#arrived.push(place);
    if (named === undefined) return;
    this.#keys.set(named.key, { attempt: named.attempt, version, mark: markAt(tag, 0), place });
  }

  /** Marks a record as dead: it is in the log but is not indexed. */
  leaveOut(record: LocatedRecord): void {
    this.#dead.push(record);
  }

  result(): PartitionChange {
    const added = this.#arrived.filter(({ isIn }) => isIn).map(({ record }) => record);
    if (!isAscending(added)) added.sort((a, b) => compareVersions(a.version, b.version));
    this.#removed.sort((a, b) => compareVersions(a.version, b.version));
    return {
      added: runsOf(added),
      removed: this.#removed,
      dead: this.#dead,
      keys: this.#keys,
      hasNewAppends: false,
      compactable: this.#compactable,
    };
  }

  #track(record: LocatedRecord, key?: string): Place {
    const { counter } = record.version;
    const place = { record, key, isIn: true, next: this.#places.get(counter) };
    this.#places.set(counter, place);
    if (counter > this.#highest) this.#highest = counter;
    return place;
  }

  /** Returns the last record seen with this version, live or not, and falls back to the index. */
  #find(version: Version): Place | undefined {
    for (let place = this.#places.get(version.counter); place !== undefined; place = place.next)
      if (compareVersions(place.record.version, version) === 0) return place;
    const indexed = this.#view.find(version);
    return indexed && this.#track(indexed);
  }

  #holder(key: string): Holder | undefined {
    const holder = this.#keys.has(key) ? this.#keys.get(key) : this.#view.holder(key);
    return holder !== undefined && holder.version.counter > this.#view.trimmedTo ? holder : undefined;
  }

  /** Returns the record that a key's holder refers to, or undefined if it no longer exists. */
  #heldBy(key: string, { version, mark, place }: Holder): Place | undefined {
    const held = place ?? this.#find(version);
    if (held?.isIn !== true || !held.record.hasKey) return undefined;
    const isSame = isAppendKey(key)
      ? (held.key ?? this.#view.keyOf(held.record)?.key ?? key) === key
      : markAt(held.record.tag, 0) === mark;
    return isSame ? held : undefined;
  }

  #takeOut(place: Place): void {
    place.isIn = false;
    (place.record.entry === undefined ? this.#removed : this.#dead).push(place.record);
  }

  /** Evicts a record in favor of another with the same version, which may have a different key. */
  #evict(duplicate: Place): void {
    this.#takeOut(duplicate);
    const { record } = duplicate;
    // It is usually corrupt, and a scrub would keep finding the block that it is in.
    if (this.#view.isPacked(record.arrival)) this.#compactable.add(record.arrival);
    const key = duplicate.key ?? (record.hasKey ? this.#view.keyOf(record)?.key : undefined);
    if (key === undefined) return;
    const holder = this.#holder(key);
    if (holder !== undefined && compareVersions(holder.version, record.version) === 0)
      this.#keys.set(key, undefined);
  }
}

function isAscending(records: readonly LocatedRecord[]): boolean {
  for (let i = 1; i < records.length; i++) {
    const [before, after] = [records[i - 1] as LocatedRecord, records[i] as LocatedRecord];
    if (compareVersions(before.version, after.version) >= 0) return false;
  }
  return true;
}

/** Groups in-memory records into runs of consecutive positions. */
function runsOf(records: readonly LocatedRecord[]): Run[] {
  const runs: { arrival: number; entry: LogEntry; from: number; to: number }[] = [];
  for (const { arrival, entry, place } of records) {
    if (entry === undefined || place === undefined) continue;
    const last = runs.at(-1);
    if (last !== undefined && last.entry === entry && last.to === place) last.to++;
    else runs.push({ arrival, entry, from: place, to: place + 1 });
  }
  return runs;
}
