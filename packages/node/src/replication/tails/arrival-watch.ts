/**
 * Tracks a reader's position among a store's arrivals, for one partition, and wakes it on new records.
 *
 * A reader at the end skips commits that have no record of its partition without reading them, so a quiet
 * partition on a busy store costs one set lookup per commit.
 */
import type { ArrivalCursor, Arrived, Store, TailPage } from '@mendlog/core';

export class ArrivalWatch implements Disposable {
  readonly #store: Store;
  readonly #partitions: ReadonlySet<string>;
  readonly #stop: () => void;
  #after: ArrivalCursor | undefined;
  #isAtEnd = false;
  #wake = () => {};

  constructor(store: Store, partition: string, after: ArrivalCursor | undefined) {
    this.#store = store;
    this.#partitions = new Set([partition]);
    this.#after = after;
    this.#stop = store.onArrival((arrived) => this.#onArrival(partition, arrived));
  }

  /** The next page. It may be empty even though more records follow. */
  next(limits: { recordsMax: number; bytesMax: number }): TailPage {
    const from = this.#after === undefined ? {} : { after: this.#after };
    const page = this.#store.tail({ ...limits, partitions: this.#partitions, ...from });
    this.#after = page.cursor;
    this.#isAtEnd = page.atEnd;
    return page;
  }

  /** Resolves when records may have arrived after the last page, or on abort. Allows one waiter at a time. */
  async arrival(signal: AbortSignal | undefined): Promise<void> {
    if (!this.#isAtEnd || signal?.aborted === true) return;
    await new Promise<void>((resolve) => {
      const done = () => {
        this.#wake = () => {};
        signal?.removeEventListener('abort', done);
        resolve();
      };
      this.#wake = done;
      signal?.addEventListener('abort', done);
    });
  }

  [Symbol.dispose](): void {
    this.#stop();
    this.#wake();
  }

  #onArrival(partition: string, { partitions, end }: Arrived): void {
    if (!this.#isAtEnd) return;
    if (!partitions.has(partition)) {
      this.#after = end;
      return;
    }
    this.#isAtEnd = false;
    this.#wake();
  }
}
