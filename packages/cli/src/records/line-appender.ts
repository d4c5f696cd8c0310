/**
 * Appends lines in order. One batch is in flight, and a bounded number of lines wait behind it.
 *
 * If the cluster is busy or unavailable, the batch is retried for a while, and after that for as long as this holds
 * nobody up: the input is still open, and its lines still fit. The first permanent failure stops the input, and no later
 * line is sent.
 */
import type { AppendRetries } from '@mendlog/client/internal';
import { type Backoff, LIMITS, type MendlogError, toMendlogError } from '@mendlog/core';
import { type AppendBudget, isOutcomeUnknown } from '@mendlog/core/quorum';
import { isBlank } from '@mendlog/node/split-input';
import type { AddedFields } from './field-envelope.ts';
import { storedValue, type ValueFormat } from './value-format.ts';

export interface BatchTarget {
  /** Appends all values or none. */
  append(values: readonly Uint8Array[], retries: AppendRetries): Promise<void>;
}

interface Batch {
  /** The line number of the batch's first line. */
  readonly number: number;
  readonly values: Uint8Array[];
  bytes: number;
}

export interface FailedLine {
  /** 1-based line number. */
  readonly number: number;
  readonly error: MendlogError;
  /** The line itself is invalid, and was not sent. */
  readonly isInvalid?: boolean;
}

const WAITING_BATCHES_MAX = 3;
const RETRY_WINDOW_MS = 15_000;
const PAUSE: Backoff = { firstMs: 50, maxMs: 500 };
const BUDGET: AppendBudget = {
  sendsMax: Number.POSITIVE_INFINITY,
  maySkipLookup: true,
  waitsOut: ({ retryable }) => retryable,
};
/** How long to wait for in-flight appends after a stop. */
const DRAIN_MS = 2000;

export interface LineAppenderOptions {
  readonly format: ValueFormat;
  readonly field?: AddedFields;
  /** Called when no more lines are wanted: at the first failure, or when the appender is stopped. */
  readonly onEnough?: () => void;
  /** Called once for each batch whose retries continue beyond the usual time. */
  readonly onLongOutage?: (error: MendlogError) => void;
  /** Returns the value to store for an invalid line, or undefined to skip it. By default the line fails. */
  readonly onInvalid?: ((line: Uint8Array, number: number) => Uint8Array | undefined) | undefined;
}

export class LineAppender {
  /** What messages call the parts of the input. */
  unit: 'line' | 'element' = 'line';
  /** Lines of the input that were passed to `append()`. */
  lines = 0;
  /** Lines that the cluster has acknowledged. */
  written = 0;
  /** Number of records whose outcome is unknown. */
  inDoubt = 0;
  /** The earliest failed line. Once all appends have settled, every line before it is written. */
  failed: FailedLine | undefined;
  readonly #target: BatchTarget;
  readonly #options: LineAppenderOptions;
  readonly #batches: Batch[] = [];
  #isSending = false;
  #isStopped = false;
  #hasAllLines = false;
  #drainTimer: NodeJS.Timeout | undefined;
  #isOver = false;
  #waiting: { readonly until: () => boolean; readonly resolve: () => void } | undefined;

  constructor(target: BatchTarget, options: LineAppenderOptions) {
    this.#target = target;
    this.#options = options;
  }

  get mayProceed(): boolean {
    return this.failed === undefined && !this.#isStopped;
  }

  /** Stops retrying, and waits at most DRAIN_MS for in-flight appends. */
  stop(): void {
    const wasRunning = this.mayProceed;
    this.#isStopped = true;
    this.#drainTimer = setTimeout(() => {
      this.#isOver = true;
      this.#wakeWaiter();
    }, DRAIN_MS);
    this.#wakeWaiter();
    if (wasRunning) this.#options.onEnough?.();
  }

  /** Queues a line as one record. `lineCount` is the number of input lines that were joined into it. */
  append(line: Uint8Array, lineCount = 1): void {
    if (!this.mayProceed) return;
    const number = this.lines + 1;
    this.lines += lineCount;
    if (this.#options.format !== 'bytes' && isBlank(line)) return;
    const value = this.#valueOf(line, number);
    if (value === undefined) return;
    const last = this.#batches.at(-1);
    if (last && last.values.length < LIMITS.batchRecordsMax && last.bytes < LIMITS.batchBytesTarget) {
      last.values.push(value);
      last.bytes += value.length;
    } else this.#batches.push({ number, values: [value], bytes: value.length });
    if (this.#isSending) return;
    this.#isSending = true;
    queueMicrotask(() => void this.#sendAll());
  }

  get isFull(): boolean {
    return this.#batches.length >= WAITING_BATCHES_MAX;
  }

  /** Resolves once more lines fit, or the appender has stopped. */
  async waitForCapacity(): Promise<void> {
    await this.#until(() => !this.mayProceed || !this.isFull);
  }

  /** Resolves once all queued lines have been written or have failed, or at most DRAIN_MS after `stop()`. */
  async allEnded(): Promise<void> {
    this.#hasAllLines = true;
    await this.#until(() => !this.#isSending || this.#isOver);
    clearTimeout(this.#drainTimer);
  }

  #valueOf(line: Uint8Array, number: number): Uint8Array | undefined {
    const { format, field, onInvalid } = this.#options;
    try {
      return storedValue(line, format, field);
    } catch (thrown) {
      if (onInvalid === undefined) this.#fail({ number, isInvalid: true }, thrown);
      return onInvalid?.(line, number);
    }
  }

  async #sendAll(): Promise<void> {
    for (let batch = this.#batches.shift(); batch && !this.#isOver; batch = this.#batches.shift()) {
      // Wake the input reader only after this batch is sent, so that it prepares the next lines while the batch is in
      // flight.
      setImmediate(() => this.#wakeWaiter());
      try {
        await this.#send(batch.values);
      } catch (thrown) {
        this.#fail({ number: batch.number }, thrown);
        break;
      }
    }
    this.#isSending = false;
    this.#wakeWaiter();
  }

  async #send(values: readonly Uint8Array[]): Promise<void> {
    let failedMs: number | undefined;
    let isReported = false;
    const budgetAfter = (error: MendlogError): AppendBudget => {
      failedMs ??= performance.now();
      const isLong = performance.now() - failedMs >= RETRY_WINDOW_MS;
      const isExpired = this.#isStopped || (isLong && (this.#hasAllLines || this.isFull));
      if (isLong && !isExpired && !isReported) this.#options.onLongOutage?.(error);
      isReported = isLong;
      return { ...BUDGET, isExpired };
    };
    this.inDoubt = values.length;
    try {
      await this.#target.append(values, { backoff: PAUSE, budgetAfter });
    } catch (thrown) {
      if (!isOutcomeUnknown(toMendlogError(thrown))) this.inDoubt = 0;
      throw thrown;
    }
    this.inDoubt = 0;
    this.written += values.length;
  }

  #fail(line: Omit<FailedLine, 'error'>, thrown: unknown): void {
    const wasRunning = this.mayProceed;
    if (this.failed === undefined || line.number < this.failed.number)
      this.failed = { ...line, error: toMendlogError(thrown) };
    if (wasRunning) this.#options.onEnough?.();
  }

  #wakeWaiter(): void {
    if (this.#waiting?.until() !== true) return;
    this.#waiting.resolve();
    this.#waiting = undefined;
  }

  /** Waits until a condition holds. Supports only one waiter at a time. */
  async #until(until: () => boolean): Promise<void> {
    if (until()) return;
    await new Promise<void>((resolve) => {
      this.#waiting = { until, resolve };
    });
  }
}
