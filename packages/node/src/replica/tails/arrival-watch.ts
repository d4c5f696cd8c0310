/**
 * Tracks a reader's position among a store's arrivals, for one partition, and wakes it on new records.
 *
 * Writes to other partitions cost the reader little. At the end of the log, it skips their commits with one set lookup
 * each. Further back, it reads only the commits that an ArrivalPlan has found in the index.
 */
import { type ArrivalCursor, type Arrived, checkCursor, type Store, type TailPage } from '@mendlog/core';
import { ArrivalPlan } from './arrival-plan.ts';

interface PageLimits {
  readonly recordsMax: number;
  readonly bytesMax: number;
}

const PLANNED_ARRIVALS_MAX = 1000;

export class ArrivalWatch implements Disposable {
  /** The lowest counter that the reader needs. Records with lower counters may be left out. */
  fromCounter = 0;
  /** Called when the watch moves past a commit of other partitions. */
  onSkipped = () => {};
  readonly #store: Store;
  readonly #partition: string;
  readonly #partitions: ReadonlySet<string>;
  readonly #stop: () => void;
  #after: ArrivalCursor | undefined;
  #plan: ArrivalPlan | undefined;
  #isAtEnd = false;
  #wake = () => {};

  constructor(store: Store, partition: string, after: ArrivalCursor | undefined) {
    this.#store = store;
    this.#partition = partition;
    this.#partitions = new Set([partition]);
    this.#after = after;
    this.#stop = store.onArrival((arrived) => this.#onArrival(arrived));
  }

  /** Where the next page begins. */
  get cursor(): ArrivalCursor {
    return this.#after ?? { storeId: this.#store.storeId, arrival: 0, ordinal: 0 };
  }

  /** The next page. It may be empty even though more records follow. */
  next(limits: PageLimits): TailPage {
    const first = this.#after?.arrival ?? 0;
    this.#plan ??= ArrivalPlan.of(this.#store, {
      partition: this.#partition,
      first,
      fromCounter: this.fromCounter,
    });
    const page = this.#plan === undefined ? this.#read(limits) : this.#follow(this.#plan, limits);
    this.#after = page.cursor;
    this.#isAtEnd = page.atEnd;
    return page;
  }

  /** Resolves when records may have arrived after the last page, or on `wake`. Allows one waiter at a time. */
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

  wake(): void {
    this.#isAtEnd = false;
    this.#wake();
  }

  [Symbol.dispose](): void {
    this.#stop();
    this.#wake();
  }

  #read(range: PageLimits & { readonly arrivals?: readonly number[] }): TailPage {
    const from = this.#after === undefined ? {} : { after: this.#after };
    const page = this.#store.tail({ ...range, partitions: this.#partitions, ...from });
    // Clients compare this cursor with the end of the log.
    return page.atEnd && range.arrivals === undefined ? { ...page, cursor: this.#store.arrivalEnd() } : page;
  }

  #follow(plan: ArrivalPlan, limits: PageLimits): TailPage {
    const { cursor } = this;
    checkCursor(this.#store.storeId, cursor);
    if (!plan.step()) return { records: [], cursor, atEnd: false };
    const { arrivals, isLast } = plan.from(cursor.arrival, PLANNED_ARRIVALS_MAX);
    const page = this.#read({ ...limits, arrivals });
    if (!page.atEnd) return page;
    if (isLast) this.#plan = undefined;
    const arrival = isLast ? plan.end.arrival : (arrivals.at(-1) ?? 0);
    // The page may have gone further within that arrival, which can grow after the plan was made.
    const ordinal = Math.max(plan.end.ordinal, page.cursor.arrival === arrival ? page.cursor.ordinal : 0);
    return { ...page, cursor: { ...plan.end, arrival, ordinal }, atEnd: false };
  }

  #onArrival({ partitions, end }: Arrived): void {
    if (!this.#isAtEnd) return;
    if (partitions.has(this.#partition)) {
      this.wake();
      return;
    }
    this.#after = end;
    this.onSkipped();
  }
}
