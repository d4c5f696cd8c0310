import type { Database, DatabaseOptions, Key, RangeIterable, RangeOptions, RootDatabase } from 'lmdb';

export type TableOptions = DatabaseOptions & { readonly name: string };

export class Table<V, K extends Key> {
  readonly #options: TableOptions;
  /** Throws the error for an environment that is not open. */
  readonly #missing: () => never;
  #database: Database<V, K> | undefined;

  constructor(options: TableOptions, missing: () => never) {
    this.#options = options;
    this.#missing = missing;
  }

  get name(): string {
    return this.#options.name;
  }

  /** LMDB's statistics for the table, which its type declarations do not describe. */
  getStats(): object {
    return this.#open().getStats();
  }

  /** Binds the table to this environment, or unbinds it if `root` is undefined. */
  openIn(root: RootDatabase | undefined): void {
    this.#database = root?.openDB<V, K>(this.#options);
  }

  /** Returns a row's value, in a buffer that the next read overwrites. */
  getBinaryFast(key: K): Buffer | undefined {
    return this.#open().getBinaryFast(key);
  }

  getKeys(options?: RangeOptions): RangeIterable<K> {
    return this.#open().getKeys(options);
  }

  getRange(options?: RangeOptions): RangeIterable<{ key: K; value: V }> {
    return this.#open().getRange(options);
  }

  /** Queues a write of a row. Call it only inside a commit. */
  put(key: K, value: V): void {
    void this.#open().put(key, value);
  }

  /** Queues the deletion of a row. Call it only inside a commit. */
  remove(key: K): void {
    void this.#open().remove(key);
  }

  clearSync(): void {
    this.#open().clearSync();
  }

  #open(): Database<V, K> {
    return this.#database ?? this.#missing();
  }
}
