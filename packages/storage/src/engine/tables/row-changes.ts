/** The rows of one scope that have changed since a checkpoint. */

import { lowerBound } from '@mendlog/core';
import type { RowKey } from './row-format.ts';

/**
 * The number of recent keys above which they are merged into the sorted list. Merging in batches means that a range
 * read after each write does not sort all keys.
 */
const RECENT_KEYS_MAX = 512;

/**
 * Changed rows in memory. Most partitions have a single one in each table, which needs no map, and keys are sorted only
 * once a range is read.
 */
export class RowChanges<Key extends RowKey, Value> {
  /** The new value of each changed row, or null for a deleted row. Undefined until there are two. */
  #values: Map<Key, Value | null> | undefined;
  #order: KeyOrder<Key> | undefined;
  /** The most recently set key, cached because appends change the newest row repeatedly. */
  #lastKey: Key | undefined;
  #lastValue: Value | null = null;

  get(key: Key): Value | null | undefined {
    return key === this.#lastKey ? this.#lastValue : this.#values?.get(key);
  }

  /** Returns true if the key is new. */
  set(key: Key, value: Value | null): boolean {
    const isNew = this.get(key) === undefined;
    if (isNew && this.#lastKey !== undefined) this.#values ??= new Map(this.entries());
    this.#values?.set(key, value);
    this.#lastKey = key;
    this.#lastValue = value;
    if (isNew) this.#order?.add(key);
    return isNew;
  }

  entries(): Iterable<[Key, Value | null]> {
    return this.#values ?? (this.#lastKey === undefined ? [] : [[this.#lastKey, this.#lastValue]]);
  }

  /** Yields the keys from `from` on, including those of deleted rows. */
  keys(from: Key, direction: 1 | -1): Iterable<Key> {
    const order = this.#order ?? new KeyOrder(Array.from(this.entries(), ([key]) => key));
    if (this.#values !== undefined) this.#order = order;
    return order.keys(from, direction);
  }
}

class KeyOrder<Key extends RowKey> {
  #sorted: Key[];
  #recent: Key[] = [];
  #isRecentSorted = true;

  constructor(keys: Key[]) {
    this.#sorted = keys.sort(compareRowKeys);
  }

  add(key: Key): void {
    this.#isRecentSorted &&= key >= (this.#recent.at(-1) ?? key);
    this.#recent.push(key);
  }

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

export function compareRowKeys<Key extends RowKey>(a: Key, b: Key): number {
  return a < b ? -1 : Number(a > b);
}
