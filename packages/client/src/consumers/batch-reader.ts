/**
 * Splits a tail into batches. It takes no records beyond the requested batch, so a batch's cursor covers no later
 * record. In a serial partition, a batch never ends inside a write (I38).
 */
import { isSerialPartition } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Cursor, isSameUnit, type TailedFrame, type TailedPage } from '@mendlog/transport/tail';
import { endsWithin } from '@mendlog/transport/timed-waits';
import type { ConsumeSettings } from './consume-options.ts';

export interface Batch {
  /** The records of the batch. Empty if only the cursor has moved. */
  readonly records: readonly TailedFrame[];
  /** The cursor that resumes after this batch. */
  readonly cursor: Cursor;
  /** Whether the batch completes the tail's backlog, and `onCaughtUp` is set. */
  readonly isCaughtUp: boolean;
  /** The partition's state, if the cursor covers all of it. */
  readonly state: string | undefined;
}

/** Where a batch ends even inside a write. Only a stopped clock or an import gives so many records one time. */
const UNIT_MAX = { records: 100_000, bytes: 256 * 1024 * 1024 };

export class BatchReader {
  /** Whether the tail has skipped records by their time. */
  hasUsedTime = false;
  readonly #runtime: Runtime;
  readonly #pages: AsyncIterator<TailedPage, never>;
  readonly #settings: ConsumeSettings;
  /** The page that is being split, and the index of its next record. */
  #page: TailedPage | undefined;
  #at = 0;
  #state: string | undefined;
  #hasCaughtUp = false;
  /** Whether the next batch that ends completes the backlog. */
  #owesCaughtUp = false;
  #fetching: Promise<void> | undefined;
  #failure: { readonly thrown: unknown } | undefined;

  /** To stop the reader, abort the tail's signal. */
  constructor(runtime: Runtime, pages: AsyncIterator<TailedPage, never>, settings: ConsumeSettings) {
    this.#runtime = runtime;
    this.#pages = pages;
    this.#settings = settings;
  }

  /** Waits for the next batch. Rejects if the tail fails. */
  async next(): Promise<Batch> {
    const { partition, batchRecordsMax, batchBytesMax, batchWaitMs, onCaughtUp } = this.#settings;
    const isSerial = isSerialPartition(partition);
    const records: TailedFrame[] = [];
    let [bytes, untilMs] = [0, Number.POSITIVE_INFINITY];
    let page = (await this.#fetch(untilMs)) as TailedPage;
    for (;;) {
      for (let last = records.at(-1); this.#at < page.records.length;) {
        const record = page.records[this.#at] as TailedFrame;
        const isFull = records.length >= batchRecordsMax || bytes >= batchBytesMax;
        const mayGrow = isSerial && records.length < UNIT_MAX.records && bytes < UNIT_MAX.bytes;
        // @mutation batch-splits-write
        if (last !== undefined && isFull && !(mayGrow && isSameUnit(last.frame, record.frame)))
          return this.#batchOf(records, last.cursor);
        if (last === undefined) untilMs = this.#runtime.now() + batchWaitMs;
        records.push(record);
        [last, bytes, this.#state] = [record, bytes + record.frame.length, undefined];
        this.#at++;
      }
      [this.#page, this.#state] = [undefined, page.isCaughtUp ? page.state : this.#state];
      this.#hasCaughtUp ||= page.isCaughtUp === true;
      this.#owesCaughtUp ||= page.isCaughtUp === true && onCaughtUp !== undefined;
      const isFull = records.length >= batchRecordsMax || bytes >= batchBytesMax;
      const isDone = this.#owesCaughtUp || isFull || (records.length === 0 && this.#hasCaughtUp);
      let next: TailedPage | undefined;
      if (page.mayEndInWrite && records.length > 0) next = await this.#fetch(Number.POSITIVE_INFINITY);
      else if (!isDone) next = await this.#fetch(untilMs, records.length > 0);
      if (next === undefined) return this.#batchOf(records, page.cursor);
      page = next;
    }
  }

  /** Releases the tail's iterator. Call it only after the tail's signal has aborted. */
  async close(): Promise<void> {
    await this.#pages.return?.();
  }

  #batchOf(records: readonly TailedFrame[], cursor: Cursor): Batch {
    const isCaughtUp = this.#owesCaughtUp;
    this.#owesCaughtUp = false;
    return { records, cursor, isCaughtUp, state: this.#page === undefined ? this.#state : undefined };
  }

  /**
   * Waits until `untilMs` for the next page. A page that was already received counts even if that time has passed. With
   * `hasRecords`, a failure of the tail is left for the next batch, so that the records before it are handled.
   */
  async #fetch(untilMs: number, hasRecords = false): Promise<TailedPage | undefined> {
    if (this.#page === undefined && this.#failure === undefined) {
      this.#fetching ??= this.#fetchPage();
      const waitMs = untilMs - this.#runtime.now();
      if (waitMs > 0) await endsWithin(this.#runtime, waitMs, this.#fetching);
      else await Promise.race([this.#fetching, this.#runtime.nextIteration()]);
    }
    if (this.#failure !== undefined && !hasRecords) throw this.#failure.thrown;
    return this.#page;
  }

  async #fetchPage(): Promise<void> {
    try {
      [this.#page, this.#at] = [(await this.#pages.next()).value, 0];
      this.hasUsedTime ||= this.#page.hasUsedTime === true;
    } catch (thrown) {
      this.#failure = { thrown };
    }
    this.#fetching = undefined;
  }
}
