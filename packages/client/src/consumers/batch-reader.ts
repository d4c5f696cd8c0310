/**
 * Splits a tail into batches. It takes no records beyond the requested batch, so a batch's cursor covers no later
 * record.
 */
import type { Runtime } from '@mendlog/transport/runtime';
import type { Tail, TailCursor, TailedFrame } from '@mendlog/transport/tail';
import type { ConsumeSettings } from './consume-options.ts';

export interface Batch {
  /** The records of the batch. Empty if nothing has arrived for a while. */
  readonly records: readonly TailedFrame[];
  /** The cursor that resumes after this batch. Undefined while the tail has no position. */
  readonly cursor: TailCursor | undefined;
  /** Whether this is the first batch to end after `flush()`. */
  readonly isFlushed: boolean;
}

type Limits = Pick<ConsumeSettings, 'batchRecordsMax' | 'batchBytesMax' | 'batchWaitMs'>;

/**
 * The minimum wait before an empty batch is returned. It is just below the interval at which an idle tail compares its
 * replicas.
 */
const IDLE_MS = 900;

export class BatchReader {
  readonly #runtime: Runtime;
  readonly #tail: Tail;
  readonly #pages: AsyncIterator<Iterable<TailedFrame>>;
  readonly #limits: Limits;
  #page: Iterator<TailedFrame> | undefined;
  #isFetching = false;
  #isFlushing = false;
  #emptySinceMs: number | undefined;
  #failure: { readonly thrown: unknown } | undefined;
  #wake = (): void => {};

  /** Reads batches from `tail`. To stop the reader, abort the tail's signal. */
  constructor(runtime: Runtime, tail: Tail, limits: Limits) {
    this.#runtime = runtime;
    this.#tail = tail;
    this.#pages = tail.pages();
    this.#limits = limits;
  }

  /** Waits for the next batch, without the records that are not wanted. Rejects if the tail fails. */
  async next(isWanted?: (frame: Uint8Array) => boolean): Promise<Batch> {
    const { batchRecordsMax, batchBytesMax, batchWaitMs } = this.#limits;
    const records: TailedFrame[] = [];
    let bytes = 0;
    let untilMs = Number.POSITIVE_INFINITY;
    this.#emptySinceMs = this.#runtime.now();
    const endAt = (cursor: TailCursor | undefined): Batch => {
      const isFlushed = this.#isFlushing;
      this.#isFlushing = false;
      return { records, cursor, isFlushed };
    };
    while (this.#page !== undefined || (!this.#isFlushing && (await this.#fetch(untilMs)))) {
      const next = this.#page?.next();
      if (next === undefined || next.done === true) {
        this.#page = undefined;
        continue;
      }
      const { frame, cursor } = next.value;
      if (isWanted?.(frame) === false) continue;
      if (records.length === 0) untilMs = this.#runtime.now() + batchWaitMs;
      this.#emptySinceMs = undefined;
      records.push(next.value);
      bytes += frame.length;
      if (records.length >= batchRecordsMax || bytes >= batchBytesMax) return endAt(cursor);
    }
    return endAt(this.#tail.cursor);
  }

  /** Ends the current or next batch without waiting for more records. */
  flush(): void {
    this.#isFlushing = true;
    this.#wake();
  }

  /** Ends a batch that has been empty for a while, so that its cursor can be committed. */
  endIfIdle(): void {
    if (this.#emptySinceMs !== undefined && this.#runtime.now() - this.#emptySinceMs >= IDLE_MS) this.#wake();
  }

  /** Releases the tail's iterator. Call it only after the tail's signal has aborted. */
  async close(): Promise<void> {
    await this.#pages.return?.();
  }

  /**
   * Waits until `untilMs` for the next page, and resolves to whether it arrived. A page that was already received
   * counts even if that time has passed.
   */
  async #fetch(untilMs: number): Promise<boolean> {
    if (!this.#isFetching && this.#failure === undefined) void this.#fetchPage();
    if (this.#failure === undefined) {
      const waitMs = untilMs - this.#runtime.now();
      await new Promise<void>((resolve) => {
        const timer =
          waitMs > 0 && Number.isFinite(waitMs) ? this.#runtime.setTimeout(resolve, waitMs) : undefined;
        if (waitMs <= 0) this.#runtime.setImmediate(resolve);
        this.#wake = () => {
          this.#runtime.clearTimeout(timer);
          resolve();
        };
      });
    }
    if (this.#failure !== undefined) throw this.#failure.thrown;
    return this.#page !== undefined;
  }

  async #fetchPage(): Promise<void> {
    this.#isFetching = true;
    try {
      this.#page = (await this.#pages.next()).value?.[Symbol.iterator]();
    } catch (thrown) {
      this.#failure = { thrown };
    }
    this.#isFetching = false;
    this.#wake();
  }
}
