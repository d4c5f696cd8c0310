/** Cuts a tail into batches. It reads nothing ahead of the batch that was asked for, so a cursor covers no more. */
import { frameCounter } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Tail, TailCursor, TailedFrame } from '@mendlog/transport/tail';
import type { ConsumeSettings } from './consume-options.js';

export interface Batch {
  /** Empty if nothing has arrived for a while. */
  readonly frames: readonly Uint8Array[];
  /** Resumes after this batch. Undefined while the tail has no place. */
  readonly cursor: TailCursor | undefined;
  readonly highestCounter: number;
  readonly hasUsedLowWater: boolean;
  /** It is the first batch to end after `flush()`. */
  readonly isFlushed: boolean;
}

type Limits = Pick<ConsumeSettings, 'batchRecordsMax' | 'batchBytesMax' | 'batchWaitMs'>;

const IDLE_MS = 1000;

export class BatchReader {
  readonly #runtime: Runtime;
  readonly #tail: Tail;
  readonly #pages: AsyncIterator<Iterable<TailedFrame>>;
  readonly #limits: Limits;
  #page: Iterator<TailedFrame> | undefined;
  #isFetching = false;
  #isFlushing = false;
  #failure: { readonly thrown: unknown } | undefined;
  #wake = (): void => {};

  /** The tail ends when its signal aborts. */
  constructor(runtime: Runtime, tail: Tail, limits: Limits) {
    this.#runtime = runtime;
    this.#tail = tail;
    this.#pages = tail.pages();
    this.#limits = limits;
  }

  /** Rejects with the tail's error. */
  async next(): Promise<Batch> {
    const { batchRecordsMax, batchBytesMax, batchWaitMs } = this.#limits;
    const frames: Uint8Array[] = [];
    let [bytes, highestCounter] = [0, 0];
    let untilMs = this.#runtime.now() + IDLE_MS;
    const endAt = (cursor: TailCursor | undefined): Batch => {
      const isFlushed = this.#isFlushing;
      this.#isFlushing = false;
      return { frames, cursor, highestCounter, hasUsedLowWater: this.#tail.hasUsedLowWater, isFlushed };
    };
    while (this.#page !== undefined || (!this.#isFlushing && (await this.#fetch(untilMs)))) {
      const next = this.#page?.next();
      if (next === undefined || next.done === true) {
        this.#page = undefined;
        continue;
      }
      const { frame, cursor } = next.value;
      if (frames.length === 0) untilMs = this.#runtime.now() + batchWaitMs;
      frames.push(frame);
      bytes += frame.length;
      highestCounter = Math.max(highestCounter, frameCounter(frame));
      if (frames.length >= batchRecordsMax || bytes >= batchBytesMax) return endAt(cursor);
    }
    return endAt(this.#tail.cursor);
  }

  /** Ends the current or next batch without waiting for more records. */
  flush(): void {
    this.#isFlushing = true;
    this.#wake();
  }

  /** Call it after the tail's signal has aborted. */
  async close(): Promise<void> {
    await this.#pages.return?.();
  }

  /** Resolves to whether a page arrived in time. One that has been received already is always in time. */
  async #fetch(untilMs: number): Promise<boolean> {
    if (!this.#isFetching && this.#failure === undefined) void this.#fetchPage();
    if (this.#failure === undefined) {
      const waitMs = untilMs - this.#runtime.now();
      await new Promise<void>((resolve) => {
        const timer = waitMs > 0 ? this.#runtime.setTimeout(resolve, waitMs) : undefined;
        if (timer === undefined) this.#runtime.setImmediate(resolve);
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
