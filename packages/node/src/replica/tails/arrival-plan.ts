/**
 * Uses a partition's index to find the arrivals (commits in the store's log) that hold its records. A reader that is
 * far behind then skips the commits of other partitions without reading them.
 */
import {
  type ArrivalCursor,
  ORIGIN_LOWEST,
  type RecordArrivals,
  type Store,
  VERSION_HIGHEST,
  type Version,
  type VersionRange,
} from '@mendlog/core';

/** A reader at most this many arrivals behind gets no plan, because reading them is faster than looking them up. */
const SHORT_DISTANCE = 64;
/** Reading a log entry takes about as long as looking up this many records. */
const RECORDS_PER_ENTRY = 16;
const STEP_RECORDS = 4096;
/** The maximum number of arrivals in one plan. A longer backlog takes several plans. */
const ARRIVALS_MAX = 131_072;

interface Wanted {
  readonly partition: string;
  /** The arrival that the reader has reached, and may not have finished. */
  readonly first: number;
  readonly fromCounter: number;
}

export class ArrivalPlan {
  readonly #lookUp: (range: VersionRange) => RecordArrivals;
  readonly #first: number;
  readonly #arrivalsMax: number;
  #found = new Set<number>();
  #next: Version | undefined;
  /**
   * The planned arrivals that are still to be read, in descending order so that the next ones are taken from the end.
   */
  #left: number[] = [];
  #end: ArrivalCursor;

  /** Creates a plan, or returns undefined if reading the log costs no more than looking up the partition's records. */
  static of(store: Store, wanted: Wanted, arrivalsMax = ARRIVALS_MAX): ArrivalPlan | undefined {
    const { partition, first, fromCounter } = wanted;
    const end = store.arrivalEnd();
    const distance = end.arrival - first;
    if (distance <= SHORT_DISTANCE || !store.supports.arrivalsOf) return undefined;
    const { records = 0, head = 0 } = store.summary(partition) ?? {};
    if (Math.min(records, head - fromCounter) > distance * RECORDS_PER_ENTRY) return undefined;
    return new ArrivalPlan((range) => store.arrivalsOf(partition, range), { ...wanted, end, arrivalsMax });
  }

  private constructor(
    lookUp: (range: VersionRange) => RecordArrivals,
    { first, fromCounter, end, arrivalsMax }: Wanted & { end: ArrivalCursor; arrivalsMax: number },
  ) {
    this.#lookUp = lookUp;
    this.#first = first;
    this.#arrivalsMax = arrivalsMax;
    this.#next = { counter: fromCounter, origin: ORIGIN_LOWEST };
    this.#end = end;
  }

  /** The position up to which the plan covers all arrivals. */
  get end(): ArrivalCursor {
    return this.#end;
  }

  /** Looks up some records. Returns true once the plan is complete. */
  step(): boolean {
    if (this.#next === undefined) return true;
    const { arrivals, next } = this.#lookUp({ from: this.#next, to: VERSION_HIGHEST, limit: STEP_RECORDS });
    for (const arrival of arrivals)
      if (arrival >= this.#first && arrival <= this.#end.arrival) this.#found.add(arrival);
    this.#next = next;
    if (next !== undefined && this.#found.size <= 2 * this.#arrivalsMax) return false;
    this.#left = [...this.#found].sort((a, b) => b - a).slice(-this.#arrivalsMax);
    if (this.#left.length < this.#found.size) this.#end = { ...this.#end, arrival: this.#left[0] ?? 0 };
    this.#found = new Set(next === undefined ? [] : this.#left);
    return next === undefined;
  }

  /** Up to `limit` arrivals from `first` on, in ascending order, and whether they are the last. */
  from(first: number, limit: number): { readonly arrivals: number[]; readonly isLast: boolean } {
    while ((this.#left.at(-1) ?? first) < first) this.#left.pop();
    return { arrivals: this.#left.slice(-limit).reverse(), isLast: this.#left.length <= limit };
  }
}
