/**
 * Tracks which partitions have changed, so that the work of its users follows the changes and not the number of
 * partitions. A part of this node has a backlog of its own. A remote caller, which may never return, has a revision.
 */
import type { Store } from '@mendlog/core';

/** The partitions that have changed, and that their user has yet to handle. At first, these are all. */
export interface Backlog {
  add(partition: string): void;
  /**
   * Passes the partitions to `handle` in chunks, and yields between them so that other work can run. If it throws, its
   * chunk stays in the backlog.
   */
  steps(handle: (partitions: readonly string[]) => void): Generator<void, void>;
  takeAll(): string[];
}

const CHUNK_PARTITIONS_MAX = 2048;
/** A caller whose revision is further behind than half of this may get all partitions. */
export const LOGGED_CHANGES_MAX = 65_536;

export class ChangedPartitions {
  readonly #store: Pick<Store, 'summaries'>;
  readonly #takeChanged: () => Iterable<string>;
  readonly #backlogs: Set<string>[] = [];
  /** The partitions of the latest changes. The last is that of `#revision`. */
  readonly #log: string[] = [];
  #revision = 0;
  #isAllTouched = false;

  constructor(store: Pick<Store, 'summaries'>, takeChanged: () => Iterable<string>) {
    this.#store = store;
    this.#takeChanged = takeChanged;
  }

  /** Marks changes that the store does not see, such as a new replica set. */
  touch(partitions: Iterable<string>): void {
    for (const partition of partitions) {
      for (const backlog of this.#backlogs) backlog.add(partition);
      if (this.#log.push(partition) > LOGGED_CHANGES_MAX) this.#log.splice(0, LOGGED_CHANGES_MAX / 2);
      this.#revision++;
    }
  }

  /** Marks all partitions. It does not read the store, and so cannot fail. */
  touchAll(): void {
    this.#isAllTouched = true;
  }

  /** Starts a backlog. Call it while the node is assembled, before any changes are read. */
  follow(): Backlog {
    const names = new Set<string>();
    this.#backlogs.push(names);
    return {
      add: (partition) => void names.add(partition),
      steps: (handle) => this.#steps(names, handle),
      takeAll: () => {
        this.#poll();
        const all = [...names];
        names.clear();
        return all;
      },
    };
  }

  /**
   * Returns the partitions that changed after revision `since`. Pass the returned `revision` on the next call. For 0 or
   * an old revision, it returns all that the store has, with `isAll`.
   */
  changedSince(since: number): { revision: number; isAll: boolean; partitions: readonly string[] } {
    this.#poll();
    const from = this.#log.length - (this.#revision - since);
    const isAll = since === 0 || from < 0;
    const partitions = isAll ? this.#all() : [...new Set(this.#log.slice(from))];
    return { revision: this.#revision, isAll, partitions };
  }

  *#steps(names: Set<string>, handle: (partitions: readonly string[]) => void): Generator<void, void> {
    this.#poll();
    while (names.size > 0) {
      const chunk = names.values().take(CHUNK_PARTITIONS_MAX).toArray();
      handle(chunk);
      for (const partition of chunk) names.delete(partition);
      if (names.size > 0) yield;
    }
  }

  #poll(): void {
    if (this.#isAllTouched) this.touch(this.#all());
    this.#isAllTouched = false;
    this.touch(this.#takeChanged());
  }

  #all(): string[] {
    return Array.from(this.#store.summaries(), ({ partition }) => partition);
  }
}
