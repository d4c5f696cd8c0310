/**
 * The rows of a table that share one scope (key prefix), usually a partition's. Changes are visible at once, and reach
 * the database with the next checkpoint. A lookup tries these layers in order:
 *
 *   get() --> changed --> frozen for the running checkpoint --> cached --> database
 */

import { lowerBound } from '@mendlog/core';
import type { RowChange } from '../ports/database.ts';
import { type KeyFormat, type RowKey, scopeOf, type ValueFormat } from './row-format.ts';
import type { TableSchema } from './schema.ts';
import type { FrozenRows, Tables } from './tables.ts';

export interface RowsFormat<Key extends RowKey, Value> {
  readonly table: TableSchema;
  readonly keys: KeyFormat<Key>;
  readonly values: ValueFormat<Value>;
  /** Estimates the memory of a decoded row. Without it, rows are not cached. */
  cachedBytes?(value: Value): number;
}

export class Rows<Key extends RowKey, Value> {
  readonly #tables: Tables;
  readonly #format: RowsFormat<Key, Value>;
  readonly #scope: number;
  // Allocated on demand, because most partitions are idle.
  #changed: RowChanges<Key, Value> | undefined;
  #frozen: RowChanges<Key, Value> | undefined;
  #cached: Map<Key, Value> | undefined;

  constructor(tables: Tables, format: RowsFormat<Key, Value>, scope: number) {
    this.#tables = tables;
    this.#format = format;
    this.#scope = scope;
  }

  /** Returns a row, which must not be modified: use `edit` for that. Throws LOG_DAMAGED if the row is corrupt. */
  get(key: Key): Readonly<Value> | undefined {
    const pending = this.#pending(key);
    if (pending !== undefined) return pending ?? undefined;
    return this.#cached?.get(key) ?? this.#load(key);
  }

  /**
   * Returns a row that must exist, because its key was listed or another row refers to it. Throws LOG_DAMAGED
   * otherwise.
   */
  expect(key: Key): Readonly<Value> {
    return this.get(key) ?? this.#throwCorrupt();
  }

  /** Returns a row that the caller may change in place until its next `await`. Without `create`, the row must exist. */
  edit(key: Key, create?: () => Value): Value {
    const changed = this.#changed?.get(key);
    if (changed) return changed;
    const { values } = this.#format;
    let value: Value = this.get(key) ?? create?.() ?? this.#throwCorrupt();
    // @mutation checkpoint-sees-later-changes
    if (value === this.#frozen?.get(key)) value = values.decode(values.encode(value));
    this.set(key, value);
    return value;
  }

  set(key: Key, value: Value): void {
    this.#change(key, value);
  }

  delete(key: Key): void {
    this.#change(key, null);
  }

  isChanged(key: Key): boolean {
    return this.#changed?.values.has(key) === true;
  }

  /** The first `limit` keys from `from`, inclusive. If `isInRange` is given, the keys end where that range does. */
  keys(from: Key, limit: number, direction: 1 | -1 = 1, isInRange?: (key: Key) => boolean): Key[] {
    const found = new Set<Key>();
    for (const keys of [
      this.#changed?.keys(from, direction) ?? [],
      this.#frozen?.keys(from, direction) ?? [],
      this.#storedKeys(from, direction),
    ]) {
      let [left, outside] = [limit, 0];
      for (const key of keys) {
        outside = isInRange?.(key) === false ? outside + 1 : 0;
        // A single key outside the range may be a corrupt one, which must not hide those after it.
        if (outside > 1) break;
        if (outside > 0 || this.#pending(key) === null) continue;
        found.add(key);
        if (--left <= 0) break;
      }
    }
    return [...found].sort((a, b) => direction * compareRowKeys(a, b)).slice(0, limit);
  }

  /** Yields the rows in ascending key order, starting at `from`. Rows may be changed during the iteration. */
  *entries(from: Key): Generator<[Key, Readonly<Value>]> {
    let last: Key | undefined;
    for (let limit = 4; ; limit = Math.min(1024, 4 * limit)) {
      const keys = this.keys(last ?? from, limit);
      for (const key of keys) {
        const value = key === last ? undefined : this.get(key);
        if (value !== undefined) yield [key, value];
      }
      if (keys.length < limit) return;
      last = keys.at(-1);
    }
  }

  /** The changes that write a row, or delete it. */
  changesOf(key: Key, value: Value | null): RowChange[] {
    const { table, keys, values } = this.#format;
    const bytes = keys.encode(this.#scope, key);
    const sealed = value === null ? undefined : table.seal(bytes, values.encode(value));
    return table.copies.map((name) => ({ table: name, key: bytes, value: sealed }));
  }

  freeze(): FrozenRows {
    const frozen = this.#changed ?? new RowChanges();
    this.#frozen = frozen;
    this.#changed = undefined;
    return {
      changes: (except) => this.#encode(frozen, except),
      end: (isCommitted) => {
        this.#frozen = undefined;
        // @mutation failed-checkpoint-forgets-rows
        if (isCommitted) return;
        for (const [key, value] of frozen.values) if (!this.isChanged(key)) this.#change(key, value);
      },
    };
  }

  clearCache(): void {
    this.#cached = undefined;
  }

  *#encode({ values }: RowChanges<Key, Value>, except?: ReadonlySet<unknown>): Generator<RowChange> {
    for (const [key, value] of values) if (!except?.has(value)) yield* this.changesOf(key, value);
  }

  #change(key: Key, value: Value | null): void {
    this.#changed ??= new RowChanges();
    if (!this.#changed.set(key, value)) return;
    this.#cached?.delete(key);
    const bytes =
      (typeof key === 'string' ? key.length : 0) + (value instanceof Uint8Array ? value.length : 0);
    this.#tables.countChange(this, value === null ? 0 : bytes);
  }

  #pending(key: Key): Value | null | undefined {
    const changed = this.#changed?.get(key);
    return changed === undefined ? this.#frozen?.get(key) : changed;
  }

  #load(key: Key): Value | undefined {
    const { table, keys, values, cachedBytes } = this.#format;
    const bytes = keys.encode(this.#scope, key);
    let isCorrupt = false;
    for (const name of table.copies) {
      const stored = this.#tables.database.get(name, bytes);
      const intact = stored && table.unseal(bytes, stored);
      isCorrupt ||= stored !== undefined;
      if (intact === undefined) continue;
      const value = values.decode(intact);
      if (cachedBytes === undefined) return value;
      this.#cached ??= new Map();
      this.#cached.set(key, value);
      this.#tables.countCached(this, cachedBytes(value));
      return value;
    }
    return isCorrupt ? this.#throwCorrupt() : undefined;
  }

  *#storedKeys(from: Key, direction: 1 | -1): Generator<Key> {
    const { table, keys } = this.#format;
    for (const key of this.#tables.database.keys(
      table.copies[0],
      keys.encode(this.#scope, from),
      direction,
    )) {
      if (scopeOf(key) !== this.#scope) return;
      yield keys.decode(key);
    }
  }

  #throwCorrupt(): never {
    throw this.#tables.corruption(this.#format.table.copies[0]);
  }
}

/**
 * The number of recent keys above which they are merged into the sorted list. Merging in batches means that a range
 * read after each write does not sort all keys.
 */
const RECENT_KEYS_MAX = 512;

/** Changed rows in memory. Keys are sorted only when a range is read. */
export class RowChanges<Key extends RowKey, Value> {
  /** The new value of each changed row, or null for a deleted row. */
  readonly values = new Map<Key, Value | null>();
  #sorted: Key[] = [];
  #recent: Key[] = [];
  #isRecentSorted = true;
  /** The most recently set key, cached because appends change the newest row repeatedly. */
  #lastKey: Key | undefined;
  #lastValue: Value | null | undefined;

  get(key: Key): Value | null | undefined {
    return key === this.#lastKey ? this.#lastValue : this.values.get(key);
  }

  /** Returns true if the key is new. */
  set(key: Key, value: Value | null): boolean {
    this.values.set(key, value);
    this.#lastKey = key;
    this.#lastValue = value;
    if (this.values.size === this.#sorted.length + this.#recent.length) return false;
    this.#isRecentSorted &&= key >= (this.#recent.at(-1) ?? key);
    this.#recent.push(key);
    return true;
  }

  /** Yields the keys from `from` on, including those of deleted rows. */
  *keys(from: Key, direction: 1 | -1): Generator<Key> {
    if (!this.#isRecentSorted) {
      this.#recent.sort(compareRowKeys);
      this.#isRecentSorted = true;
      if (this.#recent.length > RECENT_KEYS_MAX)
        [this.#sorted, this.#recent] = [merged(this.#sorted, this.#recent), []];
    }
    const [sorted, recent] = [this.#sorted, this.#recent];
    let [i, j] = [startIn(sorted, from, direction), startIn(recent, from, direction)];
    for (;;) {
      const a: Key | undefined = i < 0 ? undefined : sorted[i];
      const b: Key | undefined = j < 0 ? undefined : recent[j];
      const next = a === undefined || (b !== undefined && direction * compareRowKeys(b, a) < 0) ? b : a;
      if (next === undefined) return;
      yield next;
      if (next === a) i += direction;
      else j += direction;
    }
  }
}

function startIn<Key extends RowKey>(keys: readonly Key[], from: Key, direction: 1 | -1): number {
  const i = lowerBound(keys.length, (at) => (keys[at] as Key) < from);
  return direction < 0 && keys[i] !== from ? i - 1 : i;
}

/** Merges two sorted lists, with a binary search for each key of the second. */
function merged<Key extends RowKey>(many: readonly Key[], few: readonly Key[]): Key[] {
  const all: Key[] = [];
  let i = 0;
  for (const key of few) {
    for (const end = startIn(many, key, 1); i < end; i++) all.push(many[i] as Key);
    all.push(key);
  }
  return all.concat(many.slice(i));
}

function compareRowKeys<Key extends RowKey>(a: Key, b: Key): number {
  return a < b ? -1 : Number(a > b);
}
