/** What all tables share: the database, the budget of their caches, and the changes for the next checkpoint. */

import { MendlogError } from '@mendlog/core';
import type { Database, RowChange } from '../ports/database.ts';

/** An immutable snapshot of changed rows, which a checkpoint can write while commands continue. */
export interface FrozenRows {
  /** Yields the database changes, leaving out the rows whose values are in `except`. */
  changes(except?: ReadonlySet<unknown>): Iterable<RowChange>;
  /** Releases the snapshot. If its changes were not committed, they become part of the next checkpoint. */
  end(isCommitted: boolean): void;
}

/** A number of changed rows, and the total size of their keys and of the values that may be large. */
export interface RowLoad {
  readonly rows: number;
  readonly bytes: number;
}

export const NO_ROWS: RowLoad = { rows: 0, bytes: 0 };

interface TrackedRows {
  freeze(): FrozenRows;
}

interface CachingLayers {
  readonly cached: { clear(): void; delete(scope: number): unknown };
}

interface TablesOptions {
  readonly database: Database;
  readonly cacheBytes: number;
  readonly onCorrupt: (error: MendlogError) => void;
}

export class Tables {
  readonly database: Database;
  /** Rows that the next checkpoint will write. */
  changedRows = 0;
  readonly #options: TablesOptions;
  readonly #changed: TrackedRows[] = [];
  readonly #layers = new Map<object, CachingLayers>();
  #cachedBytes = 0;
  #changedBytes = 0;
  #frozen = NO_ROWS;

  constructor(options: TablesOptions) {
    this.database = options.database;
    this.#options = options;
  }

  /** What the running checkpoint and the next one have to write. */
  get unwritten(): RowLoad {
    return { rows: this.changedRows + this.#frozen.rows, bytes: this.#changedBytes + this.#frozen.bytes };
  }

  /** The rows in memory of one format, which all its scopes share. */
  layersOf<Layers extends CachingLayers>(format: object, create: () => Layers): Layers {
    return this.#layers.getOrInsertComputed(format, create) as Layers;
  }

  /** Includes a scope in the next checkpoint. Call once, with its first change since the last one. */
  track(rows: TrackedRows): void {
    this.#changed.push(rows);
  }

  countChange(bytes: number): void {
    this.#changedBytes += bytes;
    this.changedRows++;
  }

  /**
   * Counts a newly cached row against the budget. Empties all caches when it is exceeded, so that a hit needs no
   * bookkeeping.
   */
  countCached(bytes: number): void {
    this.#cachedBytes += bytes;
    if (this.#cachedBytes <= this.#options.cacheBytes) return;
    for (const { cached } of this.#layers.values()) cached.clear();
    this.#cachedBytes = 0;
  }

  uncache(scope: number): void {
    for (const { cached } of this.#layers.values()) cached.delete(scope);
  }

  /** Takes a snapshot of all changed rows for a checkpoint. `end` must have been called on the previous snapshot. */
  freeze(): FrozenRows {
    const all = this.#changed.splice(0).map((rows) => rows.freeze());
    this.#frozen = { rows: this.changedRows, bytes: this.#changedBytes };
    this.changedRows = 0;
    this.#changedBytes = 0;
    return {
      *changes(except) {
        for (const frozen of all) yield* frozen.changes(except);
      },
      end: (isCommitted) => {
        this.#frozen = NO_ROWS;
        for (const frozen of all) frozen.end(isCommitted);
      },
    };
  }

  /** Reports a row that is corrupt or missing, and returns the error to throw. */
  corruption(table: string): MendlogError {
    const error = corruptRowError(table);
    this.#options.onCorrupt(error);
    return error;
  }
}

export function corruptRowError(table: string): MendlogError {
  return new MendlogError('LOG_DAMAGED', `a row of the table "${table}" is corrupt`);
}
