/** Changed rows in memory. Keys are sorted only when a range is read. */

import { lowerBound } from '../../bytes/lower-bound.js';
import type { RowKey } from './row-format.js';

export class RowChanges<Key extends RowKey, Value> {
  /** Null stands for a deleted row. */
  readonly values = new Map<Key, Value | null>();
  readonly #keys: Key[] = [];
  #isSorted = true;
  /** Appends change the newest row again and again. */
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
    if (this.values.size === this.#keys.length) return false;
    this.#isSorted &&= key >= (this.#keys.at(-1) ?? key);
    this.#keys.push(key);
    return true;
  }

  /** Includes deleted rows. */
  *keys(from: Key, direction: 1 | -1): Generator<Key> {
    const keys = this.#keys;
    if (!this.#isSorted) keys.sort(compareRowKeys);
    this.#isSorted = true;
    let i = lowerBound(keys.length, (at) => (keys[at] as Key) < from);
    if (direction < 0 && keys[i] !== from) i--;
    for (; i >= 0 && i < keys.length; i += direction) yield keys[i] as Key;
  }
}

export function compareRowKeys<Key extends RowKey>(a: Key, b: Key): number {
  return a < b ? -1 : Number(a > b);
}
