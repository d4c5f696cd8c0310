/** A table in an LMDB environment. Unlike LMDB's own handle, it survives reopening the environment. */
import { codeOf } from '@mendlog/core';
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

  get(key: K): V | undefined {
    return this.#open().get(key);
  }

  /** The next read overwrites the returned bytes. */
  getBinaryFast(key: K): Buffer | undefined {
    return this.#open().getBinaryFast(key);
  }

  getBinary(key: K): Buffer | undefined {
    return this.#open().getBinary(key);
  }

  doesExist(key: K): boolean {
    return this.#open().doesExist(key);
  }

  getKeys(options?: RangeOptions): RangeIterable<K> {
    return this.#open().getKeys(options);
  }

  getRange(options?: RangeOptions): RangeIterable<{ key: K; value: V }> {
    return this.#open().getRange(options);
  }

  /** All rows up to the first key that is too corrupt to decode. */
  *getReadableRange(): Generator<{ key: K; value: V }> {
    const rows = this.getRange();
    try {
      yield* rows;
    } catch (cause) {
      // LMDB's own errors have a code, and say nothing about the key.
      if (typeof codeOf(cause) === 'number') throw cause;
    }
  }

  get count(): number {
    return Number(Reflect.get(this.getStats(), 'entryCount'));
  }

  /** Inside a commit. */
  put(key: K, value: V): void {
    void this.#open().put(key, value);
  }

  /** Inside a commit. */
  remove(key: K): void {
    void this.#open().remove(key);
  }

  putSync(key: K, value: V): void {
    this.#open().putSync(key, value);
  }

  removeSync(key: K): void {
    this.#open().removeSync(key);
  }

  clearSync(): void {
    this.#open().clearSync();
  }

  #open(): Database<V, K> {
    return this.#database ?? this.#missing();
  }
}
