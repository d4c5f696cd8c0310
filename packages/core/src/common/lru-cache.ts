/** A cache that is bounded by the total size of its values, in any unit. The least recently used are evicted. */
export class LruCache<Key, Value> {
  readonly #entries = new Map<Key, { readonly value: Value; readonly size: number }>();
  readonly #sizeMax: number;
  #size = 0;
  /**
   * The most recently used key, which get() need not move. Repeatedly reinserting one key makes a large Map ever
   * slower.
   */
  #newest: Key | undefined;

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  /** Whether the cache holds the key. This does not count as a use. */
  has(key: Key): boolean {
    return this.#entries.has(key);
  }

  get(key: Key): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined || key === this.#newest) return entry?.value;
    this.#newest = key;
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.value;
  }

  set(key: Key, value: Value, size: number): void {
    this.delete(key);
    this.#entries.set(key, { value, size });
    this.#newest = key;
    this.#size += size;
    for (const oldest of this.#entries.keys()) {
      if (this.#size <= this.#sizeMax) break;
      this.delete(oldest);
    }
  }

  /** Returns the first value that a new one of this size would evict, or undefined if there is room for it. */
  evictedBy(size: number): Value | undefined {
    return this.#size + size <= this.#sizeMax ? undefined : this.#entries.values().next().value?.value;
  }

  delete(key: Key): void {
    this.#size -= this.#entries.get(key)?.size ?? 0;
    this.#entries.delete(key);
  }
}
