/**
 * Which partitions have changed since somebody last looked, and the totals of all: whoever looks every second pays for what has
 * changed, not for what there is.
 */
import type { Store } from '@mendlog/core';

export class ChangedPartitions {
  readonly #store: Pick<Store, 'summary'>;
  readonly #takeChanged: () => Iterable<string>;
  /** Of each partition the last change. */
  readonly #revisions = new Map<string, number>();
  #revision = 0;
  /** Records of the partitions that have any, as of a revision. */
  readonly #counted = new Map<string, number>();
  #countedTo = 0;
  #records = 0;

  /** Of a store that cannot tell what has changed, all partitions have, each time. */
  constructor(store: Pick<Store, 'partitions' | 'summary'>, takeChanged?: () => Iterable<string>) {
    this.#store = store;
    this.#takeChanged = takeChanged ?? (() => store.partitions().map(({ partition }) => partition));
  }

  /** For changes that the store does not see, such as other replicas. */
  touch(partitions: Iterable<string>): void {
    for (const partition of partitions) this.#revisions.set(partition, ++this.#revision);
  }

  /** All of them since 0. `revision` is what to ask with next. */
  changedSince(since: number): { readonly revision: number; readonly partitions: readonly string[] } {
    this.touch(this.#takeChanged());
    const partitions: string[] = [];
    if (since < this.#revision)
      this.#revisions.forEach((revision, partition) => {
        if (revision > since) partitions.push(partition);
      });
    return { revision: this.#revision, partitions };
  }

  /** Without the partitions that are empty. */
  totals(): { readonly partitions: number; readonly records: number } {
    const { revision, partitions } = this.changedSince(this.#countedTo);
    for (const partition of partitions) {
      const records = this.#store.summary(partition)?.records ?? 0;
      this.#records += records - (this.#counted.get(partition) ?? 0);
      if (records === 0) this.#counted.delete(partition);
      else this.#counted.set(partition, records);
    }
    this.#countedTo = revision;
    return { partitions: this.#counted.size, records: this.#records };
  }
}
