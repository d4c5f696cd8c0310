/**
 * Hands batches to the application's handler: decodes them, retries, and moves records that keep failing to the
 * dead-letter partition.
 *
 * Before a retry or a dead letter, it checks that the records are still stored. If one is not, the batch is abandoned
 * and read again. Leaving the record out instead would skip a write at consistency ONE that the check has missed, and
 * hide a trim from `onGap`.
 *
 * Keys may be overwritten faster than a batch is retried. So that a failing key cannot then hold up the others, the
 * count of failures survives an overwrite, a value that the handler has not had yet is delivered although it is
 * overwritten, and an overwritten value is passed over instead of becoming a dead letter.
 */

import {
  type Backoff,
  backoffMs,
  compareVersions,
  formatVersion,
  frameVersion,
  MendlogError,
  readFrame,
  toMendlogError,
} from '@mendlog/core';
import { untilAborted } from '@mendlog/transport/abort-signals';
import type { NodePool } from '../connections/pick-and-pool-nodes.ts';
import type { ConsumeSettings } from './consume-options.ts';
import { type DeadLetter, putDeadLetter } from './dead-letter.ts';
import { HandlerAttempt } from './handler-attempt.ts';
import type { ConsumeContext, Handling } from './handlers.ts';
import { expectTransient } from './held-lease.ts';
import { isOverwritten, missingAmong } from './removed-records.ts';

/** A batch to deliver, with its links to the current term (the period in which this process holds the lease). */
export interface PendingBatch {
  readonly frames: readonly Uint8Array[];
  /** Aborts when the term ends, as at a stop. */
  readonly signal: AbortSignal;
  /** Aborts when the term can no longer commit the batch. A stop does not abort it. */
  readonly lost: AbortSignal;
  /** Called with the number of leading frames that are done, whenever it grows. */
  readonly onProgress: (done: number) => void;
  /** Renews the lease, and aborts `signal` if the lease is lost or the batch's records were dropped. */
  readonly confirm: () => Promise<void>;
  /** Aborts `signal` after a pause, so that the unhandled records are read again. */
  readonly abandon: () => Promise<void>;
}

export interface DeliveryParts<Item> {
  readonly pool: NodePool;
  readonly handling: Handling<Item>;
  /** Decodes a frame, or returns undefined for a record to skip. Throws MALFORMED if the value cannot be decoded. */
  readonly decode: (frame: Uint8Array) => Item | undefined;
  readonly bytesOf: DeadLetter['bytesOf'];
}

const BACKOFF: Backoff = { firstMs: 100, maxMs: 30_000 };
const HUNG_MS = 60_000;

type Versioned = { readonly version: string };

/** A record that awaits the handler. */
interface Waiting<Item> {
  /** The record's index in the batch. */
  readonly index: number;
  readonly frame: Uint8Array;
  /**
   * The decoded record. It is cleared once it was passed to the handler, which may have mutated it. A retry decodes
   * the frame again.
   */
  record: Item | undefined;
}

/** The failed attempts at the rest of a batch, which is identified by its first unhandled record. */
interface Failures {
  readonly frame: Uint8Array;
  readonly countedAtMs: number;
  readonly count: number;
  readonly retryAtMs: number;
}

/**
 * Delivers one consumer's batches in this process. The count of failed attempts survives losing and regaining the
 * lease.
 */
export class BatchDelivery<Item extends { readonly version: string }> {
  /** Called after each handler call and its follow-up, when the lease can be released without repeating work. */
  onIdle = (): void => {};
  /** When the current step (a handler call and its follow-up) began or last marked a record. Undefined between steps. */
  busySinceMs: number | undefined;
  readonly #parts: DeliveryParts<Item>;
  readonly #settings: ConsumeSettings;
  #failures: Failures | undefined;
  #reportedBusySinceMs: number | undefined;
  /** Whether the last call of the handler had a single record, and failed. */
  #hasFailedAlone = false;

  constructor(parts: DeliveryParts<Item>, settings: ConsumeSettings) {
    this.#parts = parts;
    this.#settings = settings;
  }

  /** Whether there are failed attempts to remember. */
  get hasFailed(): boolean {
    return this.#failures !== undefined;
  }

  /** When the failed batch may be retried, or 0 if no backoff applies. */
  get retryAtMs(): number {
    return this.#failures?.retryAtMs ?? 0;
  }

  /** Reports, once, a handler without a time limit that has made no progress for HUNG_MS. Call it regularly. */
  reportHang(): void {
    const nowMs = this.#parts.pool.runtime.now();
    const { busySinceMs = nowMs } = this;
    const { partition, handlerTimeoutMs, onError } = this.#settings;
    if (nowMs - busySinceMs < HUNG_MS || busySinceMs === this.#reportedBusySinceMs || handlerTimeoutMs)
      return;
    this.#reportedBusySinceMs = busySinceMs;
    const why = `the handler has made no progress in ${partition} for a minute, and holds up that partition`;
    onError(new MendlogError('REQUEST_TIMEOUT', why));
  }

  /**
   * Delivers a batch, and resolves once every record is handled or dead-lettered. Rejects with the signal's reason if
   * it aborts earlier.
   */
  async deliver(batch: PendingBatch): Promise<void> {
    const { runtime } = this.#parts.pool;
    const { attemptsMax } = this.#settings;
    const left = await this.#decode(batch);
    await this.#carryFailures(left[0], batch.signal);
    // @mutation attempts-forgotten
    if (!this.#hasFailedAt(left[0])) this.#failures = undefined;
    for (let isJustRead = this.retryAtMs <= runtime.now(); left.length > 0; isJustRead = false) {
      if (this.retryAtMs > 0) await runtime.pause(Math.max(0, this.retryAtMs - runtime.now()), batch.signal);
      const isExhausted = (this.#failures?.count ?? 0) >= attemptsMax;
      const next = isExhausted ? left.slice(0, 1) : left;
      // A retry goes ahead even if the check fails.
      if (!isJustRead && (await this.#isOutdated(next, batch.signal).catch(() => false)))
        await batch.abandon();
      await this.#step(batch, () => (isExhausted ? this.#isolate(batch, left) : this.#attempt(batch, left)));
    }
    this.#failures = undefined;
  }

  #hasFailedAt(first: Waiting<Item> | undefined): boolean {
    const failed = this.#failures?.frame;
    return (
      first !== undefined &&
      failed !== undefined &&
      compareVersions(frameVersion(failed), frameVersion(first.frame)) === 0
    );
  }

  /** Passes recent failures on to a batch that begins with another record because their own was overwritten. */
  async #carryFailures(first: Waiting<Item> | undefined, signal: AbortSignal): Promise<void> {
    const failures = this.#failures;
    if (failures === undefined || first === undefined || this.#hasFailedAt(first)) return;
    const idleMs = this.#parts.pool.runtime.now() - Math.max(failures.countedAtMs, failures.retryAtMs);
    if (idleMs > BACKOFF.maxMs) return;
    if (!(await this.#isOverwritten(failures.frame, signal).catch(() => false))) return;
    this.#failures = { ...failures, frame: first.frame };
    this.#hasFailedAlone = false;
  }

  /** Whether one of the records is gone, other than an overwritten one that gets its first call without a backoff. */
  async #isOutdated(records: readonly Waiting<Item>[], signal: AbortSignal): Promise<boolean> {
    const { partition } = this.#settings;
    const gone = await untilAborted(signal, () => missingAmong(this.#parts.pool, partition, records));
    for (const { frame, record } of gone) {
      if (record === undefined || this.retryAtMs > 0) return true;
      if (!(await this.#isOverwritten(frame, signal).catch(() => false))) return true;
    }
    return false;
  }

  async #decode(batch: PendingBatch): Promise<Waiting<Item>[]> {
    const { deadLetter, onError } = this.#settings;
    const waiting: Waiting<Item>[] = [];
    for (const [index, copy] of copiesOf(batch.frames).entries()) {
      const frame = batch.frames[index] as Uint8Array;
      try {
        const record = this.#parts.decode(copy);
        if (record !== undefined) waiting.push({ index, frame, record });
      } catch (thrown) {
        if (deadLetter === undefined) throw thrown;
        onError(thrown);
        await this.#setAside(deadLetter, frame, batch);
        if (waiting.length === 0) batch.onProgress(index + 1);
      }
    }
    return waiting;
  }

  async #step({ signal }: PendingBatch, work: () => Promise<void>): Promise<void> {
    signal.throwIfAborted();
    this.busySinceMs = this.#parts.pool.runtime.now();
    await work().finally(() => {
      this.busySinceMs = undefined;
    });
    this.onIdle();
  }

  /**
   * Calls the handler once with the remaining records, and counts a failure. The count restarts if records were
   * handled. Rejects with the handler's error once `attemptsMax` is reached, unless there is a dead-letter partition.
   */
  async #attempt(batch: PendingBatch, left: Waiting<Item>[]): Promise<void> {
    const { runtime } = this.#parts.pool;
    const { attemptsMax, deadLetter } = this.#settings;
    const before = left.length;
    const thrown = await this.#handle(batch, left);
    if (left[0] === undefined) return;
    const count = left.length === before && this.#hasFailedAt(left[0]) ? (this.#failures?.count ?? 0) + 1 : 1;
    if (count >= attemptsMax && deadLetter === undefined) throw thrown;
    const retryAtMs = count >= attemptsMax ? 0 : runtime.now() + backoffMs(BACKOFF, count, runtime.random());
    this.#failures = { frame: left[0].frame, countedAtMs: runtime.now(), count, retryAtMs };
  }

  /** Tries the first record of a failed batch once on its own, and dead-letters it if it still fails. */
  async #isolate(batch: PendingBatch, left: Waiting<Item>[]): Promise<void> {
    const { attemptsMax: count, deadLetter = '' } = this.#settings;
    const waiting = left.shift() as Waiting<Item>;
    const failed = [waiting];
    if (!this.#hasFailedAlone) await this.#handle(batch, failed);
    if (failed.length > 0) await this.#setAside(deadLetter, waiting.frame, batch);
    this.#hasFailedAlone = false;
    batch.onProgress(waiting.index + 1);
    // After a dead letter, the remaining records get a fresh set of attempts if the handler marks its progress, since
    // retries then repeat no work. Otherwise each is tried once on its own.
    const { isPerRecord, usesMarks } = this.#parts.handling;
    const next = isPerRecord || (failed.length > 0 && usesMarks) ? undefined : left[0];
    const countedAtMs = this.#parts.pool.runtime.now();
    this.#failures = next && { frame: next.frame, countedAtMs, count, retryAtMs: 0 };
  }

  /**
   * Calls the handler, and removes the handled records from `left`. If it throws or leaves records unmarked, reports
   * the error and resolves to it.
   */
  async #handle(batch: PendingBatch, left: Waiting<Item>[]): Promise<unknown> {
    const { signal, onProgress } = batch;
    const { handling, pool } = this.#parts;
    const records = left.map(
      ({ record, frame }) => record ?? (this.#parts.decode(Buffer.from(frame)) as Item),
    );
    const versions = records.map(({ version }) => version);
    let places: Map<string, number> | undefined;
    for (const waiting of left) waiting.record = undefined;
    // Records that are handled in parallel finish in any order. `done` counts those before the first unmarked one.
    const marked = new Set<number>();
    let [done, isOver] = [0, false];
    using attempt = new HandlerAttempt(pool.runtime, batch, this.#settings);
    const placeOf = (record: Versioned): number => {
      places ??= new Map(versions.map((version, at) => [version, at]));
      const at = places.get(record?.version);
      if (at !== undefined) return at;
      throw new MendlogError(
        'BAD_REQUEST',
        'markHandled takes a record of the current batch, or an array of them',
      );
    };
    const markHandled: ConsumeContext['markHandled'] = (given) => {
      const fresh = [given]
        .flat()
        .map(placeOf)
        .filter((at) => !marked.has(at));
      if (fresh.length === 0 || isOver || attempt.signal.aborted) return;
      for (const at of fresh) marked.add(at);
      this.busySinceMs = pool.runtime.now();
      attempt.progressed();
      if (!marked.has(done)) return;
      while (marked.has(done)) done++;
      onProgress(left[done]?.index ?? (left[done - 1] as Waiting<Item>).index + 1);
      if (handling.isPerRecord) this.#betweenRecords();
      if (done === marked.size && done < versions.length) signal.throwIfAborted();
    };
    try {
      const context = { signal: attempt.signal, partition: this.#settings.partition, markHandled };
      await attempt.run(() => handling.call(records, context));
      if (done < left.length) {
        // The handler may have returned early because of the stop, whether it uses marks or not.
        signal.throwIfAborted();
        if (handling.usesMarks) throw unmarkedError(left.length - marked.size, versions[done]);
      }
      left.length = 0;
      return undefined;
    } catch (thrown) {
      if (!signal.aborted || attempt.hasExpired) this.#settings.onError(thrown);
      signal.throwIfAborted();
      return thrown;
    } finally {
      isOver = true;
      this.#hasFailedAlone = handling.isPerRecord || (left.length === 1 && done === 0);
      for (const [at, waiting] of left.splice(0).entries()) if (!marked.has(at)) left.push(waiting);
    }
  }

  /** Offers to release the lease in the middle of a batch, so that slow records do not hold up other partitions. */
  #betweenRecords(): void {
    const { busySinceMs } = this;
    this.busySinceMs = undefined;
    this.onIdle();
    this.busySinceMs = busySinceMs;
  }

  #isOverwritten(frame: Uint8Array, signal: AbortSignal): Promise<boolean> {
    return untilAborted(signal, () => isOverwritten(this.#parts.pool, this.#settings.partition, frame));
  }

  async #setAside(deadLetter: string, frame: Uint8Array, batch: PendingBatch): Promise<void> {
    const { signal, confirm, abandon } = batch;
    const { pool, bytesOf } = this.#parts;
    const { version, key, value } = readFrame(frame);
    const letter = { ...this.#settings, deadLetter, bytesOf };
    for (let attempt = 1; ; attempt++) {
      await confirm();
      signal.throwIfAborted();
      try {
        const gone = await untilAborted(signal, () => missingAmong(pool, letter.partition, [{ frame }]));
        if (gone.length > 0) {
          if (await this.#isOverwritten(frame, signal)) return;
          await abandon();
        }
        signal.throwIfAborted();
        if (await putDeadLetter(letter, { version: formatVersion(version), key, value })) return;
        await abandon();
      } catch (thrown) {
        signal.throwIfAborted();
        expectTransient(pool, thrown);
        this.#settings.onError(thrown);
        // The record may have no intact copy left, which the tail then reports to `onLost`.
        if (toMendlogError(thrown).code === 'READ_TIMEOUT') await abandon();
      }
      signal.throwIfAborted();
      await pool.runtime.pause(backoffMs(BACKOFF, attempt, pool.runtime.random()), signal);
    }
  }
}

function unmarkedError(count: number, first: string | undefined): MendlogError {
  return new MendlogError(
    'BAD_REQUEST',
    `the handler returned without marking ${count} of its records, the first being ${first}: that counts as a failure, so also mark those that you skip`,
  );
}

/** Copies frames for decoding, because a decoded value may share its frame's bytes and the handler may mutate it. */
function copiesOf(frames: readonly Uint8Array[]): Uint8Array[] {
  const bytes = Buffer.concat(frames);
  let end = 0;
  return frames.map(({ length }) => {
    end += length;
    return bytes.subarray(end - length, end);
  });
}
