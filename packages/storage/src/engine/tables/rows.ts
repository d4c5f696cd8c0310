/**
 * The rows of a table that share one scope (key prefix), usually a partition's. Changes are visible at once, and reach
 * the database with the next checkpoint. A lookup tries these layers in order:
 *
 *   get() --> changed --> frozen for the running checkpoint --> cached --> database
 *
 * The layers belong to the tables, so any number of these objects can stand for one scope, and none has to be kept.
 */

import type { RowChange } from '../ports/database.ts';
import { compareRowKeys, RowChanges } from './row-changes.ts';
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

/** The rows of one format that are in memory, by scope. */
interface Layers<Key extends RowKey, Value> {
  readonly changed: Map<number, RowChanges<Key, Value>>;
  readonly frozen: Map<number, RowChanges<Key, Value>>;
  readonly cached: Map<number, Map<Key, Value>>;
}

function emptyLayers<Key extends RowKey, Value>(): Layers<Key, Value> {
  return { changed: new Map(), frozen: new Map(), cached: new Map() };
}

/** The memory of a scope's cache, without its rows. */
const CACHE_BYTES = 250;

export class Rows<Key extends RowKey, Value> {
  readonly #tables: Tables;
  readonly #format: RowsFormat<Key, Value>;
  readonly #scope: number;
  readonly #layers: Layers<Key, Value>;

  constructor(tables: Tables, format: RowsFormat<Key, Value>, scope: number) {
    this.#tables = tables;
    this.#format = format;
    this.#scope = scope;
    this.#layers = tables.layersOf(format, emptyLayers<Key, Value>);
  }

  get #changed(): RowChanges<Key, Value> | undefined {
    return this.#layers.changed.get(this.#scope);
  }

  get #frozen(): RowChanges<Key, Value> | undefined {
    return this.#layers.frozen.get(this.#scope);
  }

  get #cached(): Map<Key, Value> | undefined {
    return this.#layers.cached.get(this.#scope);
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
    return this.#changed?.get(key) !== undefined;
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
    this.#layers.frozen.set(this.#scope, frozen);
    this.#layers.changed.delete(this.#scope);
    return {
      changes: (except) => this.#encode(frozen, except),
      end: (isCommitted) => {
        this.#layers.frozen.delete(this.#scope);
        // @mutation failed-checkpoint-forgets-rows
        if (isCommitted) return;
        for (const [key, value] of frozen.entries()) if (!this.isChanged(key)) this.#change(key, value);
      },
    };
  }

  *#encode(changes: RowChanges<Key, Value>, except?: ReadonlySet<unknown>): Generator<RowChange> {
    for (const [key, value] of changes.entries()) if (!except?.has(value)) yield* this.changesOf(key, value);
  }

  #change(key: Key, value: Value | null): void {
    let changed = this.#changed;
    if (changed === undefined) {
      changed = new RowChanges();
      this.#layers.changed.set(this.#scope, changed);
      this.#tables.track(this);
    }
    if (!changed.set(key, value)) return;
    this.#cached?.delete(key);
    const bytes =
      (typeof key === 'string' ? key.length : 0) + (value instanceof Uint8Array ? value.length : 0);
    this.#tables.countChange(value === null ? 0 : bytes);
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
      const cached = this.#layers.cached.getOrInsertComputed(this.#scope, () => new Map()).set(key, value);
      this.#tables.countCached(cachedBytes(value) + (cached.size === 1 ? CACHE_BYTES : 0));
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
