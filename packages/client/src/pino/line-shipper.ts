/**
 * Ships log lines in order, one batch at a time, from a bounded buffer. A rejected line stays in the buffer and is
 * appended again until the cluster accepts it. A line that may have been stored is retried only by the client, which
 * reuses the line's deduplication key for as long as `budgetAfter()` allows.
 *
 * Backpressure moves lines to pino's own queue, which has no limit. It is therefore applied only briefly, so
 * that a working cluster absorbs a burst. After that, lines that do not fit are dropped and counted.
 */

import { type Backoff, backoffMs, LIMITS, type MendlogError } from '@mendlog/core';
import { type AppendBudget, isOutcomeUnknown } from '@mendlog/core/quorum';
import type { Runtime } from '@mendlog/transport/runtime';
import type { Partition } from '../partition.js';
import { outcomesOf } from '../writes/settled-writes.js';

export interface LineShipperOptions {
  readonly runtime: Runtime;
  readonly bufferBytesMax: number;
  readonly flushTimeoutMs: number;
  /** Returns whether the cluster was shut down on purpose, in which case a flush does not wait for it. */
  readonly isClusterStopped?: () => boolean;
  readonly warn: (message: string) => void;
}

interface Line {
  readonly bytes: Uint8Array;
  readonly sequence: number;
}

type Target = Pick<Partition<Uint8Array>, 'appendAll' | 'name'>;

/** Approximate memory of a buffered line, besides its text. */
const LINE_OVERHEAD_BYTES = 200;
/**
 * The retry budget of a line. It lasts through any outage, but limits the attempts with an unknown outcome, so that a
 * line that fails on every send does not block the others forever.
 */
const BUDGET: AppendBudget = {
  sendsMax: Number.POSITIVE_INFINITY,
  attemptsMax: 16,
  maySkipLookup: true,
  waitsOut: (_, isInDoubt) => isInDoubt,
};
/** Limits on backpressure: for one wait, and for all waits until the buffer is next empty. */
const WAIT_MS_MAX = 1000;
const BACKPRESSURE_MS_MAX = 10_000;
/**
 * The total backpressure time allowed while the buffer stays nearly full but no append has failed. It is long enough
 * that connecting, or one slow flush, drops no lines.
 */
const SLOW_MS_MAX = 4000;
export const BACKOFF: Backoff = { firstMs: 100, maxMs: 1000 };
/** Minimum time between two warnings of one kind. */
const WARNING_INTERVAL_MS = 60_000;

export class LineShipper {
  readonly #partition: Target;
  readonly #options: LineShipperOptions;
  /** Lines that are not yet acknowledged, oldest first, including the batch in flight. */
  readonly #buffer: Line[] = [];
  #bufferBytes = 0;
  #sequence = 0;
  #isShipping = false;
  #isClosed = false;
  #failure: MendlogError | undefined;
  #backpressureMs = 0;
  #dropped = 0;
  #droppedReported = 0;
  readonly #warnedAtMs = new Map<string, number>();
  /** Called after each batch and each failed send. */
  readonly #waiters = new Set<() => void>();

  constructor(partition: Target, options: LineShipperOptions) {
    this.#partition = partition;
    this.#options = options;
  }

  add(line: string): void {
    const { bufferBytesMax, runtime } = this.#options;
    const size = Buffer.byteLength(line);
    if (size > LIMITS.valueBytesMax) {
      this.#drop(`a line is longer than ${LIMITS.valueBytesMax} bytes`);
    } else if (this.#bufferBytes + size + LINE_OVERHEAD_BYTES > bufferBytesMax) {
      this.#drop(`the buffer of ${bufferBytesMax} bytes (bufferBytesMax) is full`);
    } else {
      this.#buffer.push({ bytes: Buffer.from(line), sequence: ++this.#sequence });
      this.#bufferBytes += size + LINE_OVERHEAD_BYTES;
      if (!this.#isShipping) runtime.setImmediate(() => void this.#ship());
      this.#isShipping = true;
    }
  }

  /** Reports a failed send of the batch in flight, and returns the budget within which the client may retry it. */
  budgetAfter(error: MendlogError): AppendBudget {
    if (this.#isClosed) return { ...BUDGET, isExpired: true };
    this.#reportFailure(error);
    for (const check of this.#waiters) check();
    return BUDGET;
  }

  /** Whether the source should pause until `waitForCapacity()` resolves. */
  get shouldPause(): boolean {
    return this.#isNearlyFull() && this.#backpressureMs < BACKPRESSURE_MS_MAX;
  }

  async waitForCapacity(): Promise<void> {
    const { runtime } = this.#options;
    const beganMs = runtime.now();
    await this.#until(() => !this.#isNearlyFull(), WAIT_MS_MAX);
    this.#backpressureMs += runtime.now() - beganMs;
    const isStuck = this.#failure !== undefined || this.#backpressureMs >= SLOW_MS_MAX;
    if (isStuck && this.#isNearlyFull()) this.#backpressureMs = BACKPRESSURE_MS_MAX;
  }

  /** Resolves once the lines added so far have left the buffer, the cluster has stopped, or after `flushTimeoutMs`. */
  async flush(): Promise<void> {
    const last = this.#sequence;
    await this.#until(
      () => (this.#buffer[0]?.sequence ?? last + 1) > last || this.#isStopped,
      this.#options.flushTimeoutMs,
    );
  }

  /** Flushes, and reports every line that was not acknowledged. */
  async close(): Promise<void> {
    const { warn, flushTimeoutMs } = this.#options;
    await this.flush();
    this.#isClosed = true;
    this.#reportDropped();
    if (this.#buffer.length === 0) return;
    const why = this.#isStopped
      ? 'the cluster has shut down'
      : (this.#failure?.message ?? `the flush timed out after ${flushTimeoutMs} ms`);
    warn(`lines not acknowledged at exit: ${this.#buffer.length} (${why})`);
  }

  get #isStopped(): boolean {
    return this.#failure !== undefined && this.#options.isClusterStopped?.() === true;
  }

  #isNearlyFull(): boolean {
    const { bufferBytesMax } = this.#options;
    return this.#bufferBytes > Math.max(bufferBytesMax / 2, bufferBytesMax - 2 * LIMITS.valueBytesMax);
  }

  #until(condition: () => boolean, timeoutMs: number): Promise<void> {
    const { runtime } = this.#options;
    return new Promise((resolve) => {
      const end = () => {
        runtime.clearTimeout(timer);
        this.#waiters.delete(check);
        resolve();
      };
      const check = () => {
        if (condition()) end();
      };
      const timer = runtime.setTimeout(end, timeoutMs);
      this.#waiters.add(check);
      check();
    });
  }

  async #ship(): Promise<void> {
    const { runtime } = this.#options;
    for (let failures = 0; this.#buffer.length > 0 && !this.#isClosed; ) {
      await this.#sendBatch();
      for (const check of this.#waiters) check();
      failures = this.#failure === undefined ? 0 : failures + 1;
      if (failures > 0) await runtime.pause(backoffMs(BACKOFF, failures, runtime.random()));
      else if (this.#dropped > this.#droppedReported && this.#mayWarn('total')) this.#reportDropped();
    }
    this.#isShipping = false;
    this.#backpressureMs = 0;
  }

  async #sendBatch(): Promise<void> {
    const batch = firstBatch(this.#buffer);
    const outcomes = await outcomesOf(
      this.#partition.appendAll(
        batch.map(({ bytes }) => bytes),
        { pipeline: 'ordered' },
      ),
    );
    if (this.#isClosed) return;
    const retried: Line[] = [];
    this.#failure = undefined;
    for (const [i, line] of batch.entries()) {
      const outcome = outcomes[i];
      if (outcome?.ok === false && this.#mayAppendAgain(outcome.error)) retried.push(line);
      else this.#bufferBytes -= line.bytes.length + LINE_OVERHEAD_BYTES;
    }
    this.#buffer.splice(0, batch.length, ...retried);
  }

  /**
   * Reports a failed line, and returns whether to append it again. A line with an unknown outcome is dropped instead: a
   * new append has a new deduplication key, so it could store a duplicate.
   */
  #mayAppendAgain(error: MendlogError): boolean {
    if (isOutcomeUnknown(error)) {
      this.#drop(`their outcome is still unknown (${error.code}), so they may be stored`);
      return false;
    }
    this.#reportFailure(error);
    return true;
  }

  #reportFailure(error: MendlogError): void {
    this.#failure = error;
    if (this.#mayWarn(error.code))
      this.#options.warn(`cannot append to ${this.#partition.name}: ${error.message}; retrying`);
  }

  #drop(reason: string): void {
    this.#dropped++;
    if (this.#mayWarn(reason)) this.#options.warn(`dropping lines: ${reason}`);
  }

  #reportDropped(): void {
    if (this.#dropped > this.#droppedReported) this.#options.warn(`lines dropped so far: ${this.#dropped}`);
    this.#droppedReported = this.#dropped;
  }

  #mayWarn(kind: string): boolean {
    const nowMs = this.#options.runtime.now();
    const lastMs = this.#warnedAtMs.get(kind);
    if (lastMs !== undefined && nowMs - lastMs < WARNING_INTERVAL_MS) return false;
    this.#warnedAtMs.set(kind, nowMs);
    return true;
  }
}

/** The longest prefix that the client sends as one request, so that a rejected request reorders nothing. */
function firstBatch(lines: readonly Line[]): Line[] {
  let bytes = 0;
  const end = lines.findIndex((line, i) => {
    bytes += line.bytes.length + LINE_OVERHEAD_BYTES;
    return i > 0 && bytes > LIMITS.batchBytesTarget;
  });
  return lines.slice(0, end === -1 ? undefined : end);
}
