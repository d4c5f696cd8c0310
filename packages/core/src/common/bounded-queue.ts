/**
 * A FIFO queue bounded by count, bytes and waiting time, for backpressure.
 *
 * Under sustained overload a standing queue would delay every request until its caller had given up, wasting
 * all the work. So new items are rejected while the oldest has waited too long, and admitted items finish in
 * time. As in CoDel (Nichols and Jacobson, ACM Queue 2012), the signal is delay rather than length. It is
 * checked after each drain, so a burst or a process pause is not mistaken for overload. Unlike Facebook's
 * adaptive LIFO ("Fail at Scale", ACM Queue 2015), order is preserved, because a client's records must get
 * versions in the order it sent them.
 */
import { MendlogError } from '../errors/mendlog-error.ts';

export interface QueueBounds {
  readonly itemsMax: number;
  readonly bytesMax: number;
  /** The longest that the oldest item may have waited, checked after each drain. Beyond it, new items are rejected. */
  readonly waitMsMax: number;
  /** A separate wait limit for a short queue, whose delay comes from large items rather than overload. */
  readonly short?: { readonly itemsMax: number; readonly waitMsMax: number };
  /** Creates the error for rejected items, given how long the oldest item has waited. */
  readonly refusal: (waitMs: number) => MendlogError;
}

interface Entry<Item> {
  readonly item: Item;
  readonly bytes: number;
  readonly sinceMs: number;
}

const RETRY_MS_MIN = 50;
/** Consumed slots are released in batches of this size, because each release copies the array. */
const TAKEN_MAX = 1024;

export class BoundedQueue<Item> {
  readonly #bounds: QueueBounds;
  #entries: Entry<Item>[] = [];
  /** Number of consumed slots at the front. */
  #taken = 0;
  #bytes = 0;
  #isStalled = false;
  #refusal: MendlogError | undefined;

  constructor(bounds: QueueBounds) {
    this.#bounds = bounds;
  }

  get length(): number {
    return this.#entries.length - this.#taken;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** True if the oldest item has waited too long. */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** The queued items, oldest first. */
  get items(): Item[] {
    return this.#entries.slice(this.#taken).map(({ item }) => item);
  }

  get oldest(): Item | undefined {
    return this.#entries[this.#taken]?.item;
  }

  /** How long the oldest item has waited; 0 if the queue is empty. */
  waitMs(nowMs: number): number {
    const oldest = this.#entries[this.#taken];
    return oldest === undefined ? 0 : Math.max(0, nowMs - oldest.sinceMs);
  }

  /** Whether an item of this size is admitted. `inFlight` counts dequeued items that still use capacity. */
  hasCapacity(bytes: number, inFlight = 0): boolean {
    const { itemsMax, bytesMax } = this.#bounds;
    return !this.#isStalled && this.length + inFlight < itemsMax && this.#bytes + bytes <= bytesMax;
  }

  /**
   * The error for rejected items. It is cached until the next drain: creating an error with its stack trace
   * is the main cost of a rejection, and under overload most items are rejected.
   */
  refusal(nowMs: number): MendlogError {
    this.#refusal ??= this.#bounds.refusal(this.waitMs(nowMs));
    return this.#refusal;
  }

  /** Enqueues unconditionally. Call `hasCapacity` first to enforce the bounds. */
  add(item: Item, bytes: number, nowMs: number): void {
    this.#entries.push({ item, bytes, sinceMs: nowMs });
    this.#bytes += bytes;
  }

  takeOldest(): Item | undefined {
    const entry = this.#entries[this.#taken];
    if (entry === undefined) return undefined;
    this.#taken++;
    this.#bytes -= entry.bytes;
    if (this.length === 0) this.#entries = [];
    else if (this.#taken >= TAKEN_MAX && this.#taken * 2 >= this.#entries.length)
      this.#entries = this.#entries.slice(this.#taken);
    else return entry.item;
    this.#taken = 0;
    return entry.item;
  }

  /** The oldest `count` items, oldest first. */
  first(count: number): Item[] {
    return this.#entries.slice(this.#taken, this.#taken + count).map(({ item }) => item);
  }

  /** Removes those of the oldest `count` items that `takes` accepts. The others keep their order. */
  takeAmong(count: number, takes: (item: Item) => boolean): void {
    const entries = this.#entries.slice(this.#taken, this.#taken + count);
    const [taken, kept]: [Entry<Item>[], Entry<Item>[]] = [[], []];
    for (const entry of entries) (takes(entry.item) ? taken : kept).push(entry);
    for (const [i, entry] of taken.concat(kept).entries()) this.#entries[this.#taken + i] = entry;
    for (let left = taken.length; left > 0; left--) this.takeOldest();
  }

  takeAll(): Item[] {
    const { items } = this;
    this.#entries = [];
    this.#taken = 0;
    this.#bytes = 0;
    this.#isStalled = false;
    return items;
  }

  /** Decides from the remaining items whether the queue is stalled. Call it after each drain. */
  turned(nowMs: number): void {
    const { short } = this.#bounds;
    const { waitMsMax } = short !== undefined && this.length <= short.itemsMax ? short : this.#bounds;
    this.#isStalled = this.waitMs(nowMs) > waitMsMax;
    this.#refusal = undefined;
  }
}

/** Creates OVERLOADED errors whose `retryAfterMs` is the oldest item's waiting time. */
export function tooMany(what: string): (waitMs: number) => MendlogError {
  return (waitMs) => {
    const retryAfterMs = Math.max(RETRY_MS_MIN, Math.ceil(waitMs));
    return new MendlogError('OVERLOADED', `too many ${what} are waiting; try again in ${retryAfterMs} ms`, {
      details: { retryAfterMs },
    });
  };
}
