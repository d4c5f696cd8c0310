/**
 * Tracks which partitions changed since a given revision, and the totals over all partitions. A poll reads
 * only the changed partitions from the store.
 */
import type { Store } from '@mendlog/core';
import { isInternalPartition } from '@mendlog/core/extensions';

export class ChangedPartitions {
  readonly #store: Pick<Store, 'summary'>;
  readonly #takeChanged: () => Iterable<string>;
  /** The revision of each partition's last change. */
  readonly #revisions = new Map<string, number>();
  #revision = 0;
  /** The record count of each non-empty partition, as of revision `#countedTo`. */
  readonly #counted = new Map<string, number>();
  #countedTo = 0;
  #records = 0;

  constructor(store: Pick<Store, 'summary'>, takeChanged: () => Iterable<string>) {
    this.#store = store;
    this.#takeChanged = takeChanged;
  }

  /** Marks changes that the store does not see, such as a new replica set. */
  touch(partitions: Iterable<string>): void {
    for (const partition of partitions) this.#revisions.set(partition, ++this.#revision);
  }

  /**
   * Returns the partitions that changed after revision `since`. Pass 0 to get all partitions, and the returned
   * `revision` on the next call.
   */
  changedSince(since: number): { readonly revision: number; readonly partitions: readonly string[] } {
    this.touch(this.#takeChanged());
    const partitions: string[] = [];
    if (since < this.#revision)
      this.#revisions.forEach((revision, partition) => {
        if (revision > since) partitions.push(partition);
      });
    return { revision: this.#revision, partitions };
  }

  /** Returns the number of non-empty partitions, and of their records, without the internal ones. */
  totals(): { readonly partitions: number; readonly records: number } {
    const { revision, partitions } = this.changedSince(this.#countedTo);
    for (const partition of partitions) {
      if (isInternalPartition(partition)) continue;
      const records = this.#store.summary(partition)?.records ?? 0;
      this.#records += records - (this.#counted.get(partition) ?? 0);
      if (records === 0) this.#counted.delete(partition);
      else this.#counted.set(partition, records);
    }
    this.#countedTo = revision;
    return { partitions: this.#counted.size, records: this.#records };
  }
}
