/**
 * Appends lines at full speed, with a bounded number in flight. Order is preserved at no cost, because the
 * batches of a single partition are full either way.
 *
 * A line rejected because the cluster is busy or unavailable is retried for a while, so it may end up after
 * later lines. The first permanent failure stops the input. In-flight appends are then awaited, so that the
 * report of what was written is accurate.
 */
import type { AppendOptions, Partition } from '@mendlog/client';
import { type MendlogError, toMendlogError } from '@mendlog/core';
import {
  type AppendBudget,
  decideRetry,
  FIRST_SEND,
  requestedDelayMs,
  type WriteLevel,
} from '@mendlog/core/quorum';
import { storedValue, type ValueFormat } from './value-format.js';

interface Line {
  /** 1-based line number. */
  readonly number: number;
  /** Number of records produced by earlier lines. An empty line may produce none. */
  readonly recordsBefore: number;
}

export interface FailedLine extends Line {
  readonly error: MendlogError;
  /** The line itself is invalid, and was not sent. */
  readonly isInvalid?: boolean;
}

const IN_FLIGHT_MAX = 4096;
const IN_FLIGHT_BYTES_MAX = 16 * 1024 * 1024;
const RETRY_WINDOW_MS = 15_000;
const PAUSE_MS = 100;
/** Each call of `append()` has a new key, so a line that may have been stored is not sent again. */
const BUDGET: AppendBudget = {
  sendsMax: Number.POSITIVE_INFINITY,
  attemptsMax: 1,
  waitsOut: ({ retryable }) => retryable,
};
/** How long to wait for in-flight appends after a stop. */
const DRAIN_MS = 2000;

export interface LineAppenderOptions {
  readonly format: ValueFormat;
  readonly consistency?: WriteLevel | undefined;
  /** Called at the first failure, or when it is stopped: no more lines are wanted. */
  readonly onEnough?: () => void;
  /** Returns the value to store for an invalid line, or undefined to skip it. By default the line fails. */
  readonly onInvalid?: ((line: Uint8Array, number: number) => Uint8Array | undefined) | undefined;
}

export class LineAppender {
  readonly #partition: Pick<Partition<Uint8Array>, 'append'>;
  readonly #format: ValueFormat;
  readonly #how: AppendOptions;
  readonly #onEnough: (() => void) | undefined;
  readonly #onInvalid: LineAppenderOptions['onInvalid'];
  #written = 0;
  #lines = 0;
  #records = 0;
  /** Number of failed appends that may still have been applied. */
  #unknown = 0;
  #failed: FailedLine | undefined;
  #inFlight = 0;
  #inFlightBytes = 0;
  #isStopped = false;
  #drainTimer: NodeJS.Timeout | undefined;
  #isOver = false;
  #waiting: { readonly until: () => boolean; readonly resolve: () => void } | undefined;

  constructor(
    partition: Pick<Partition<Uint8Array>, 'append'>,
    { format, consistency, onEnough, onInvalid }: LineAppenderOptions,
  ) {
    this.#partition = partition;
    this.#format = format;
    this.#how = { consistency, pipeline: 'ordered' };
    this.#onEnough = onEnough;
    this.#onInvalid = onInvalid;
  }

  /** Lines of the input that were passed to `append()`. */
  get lines(): number {
    return this.#lines;
  }

  /** Lines that the cluster has acknowledged. */
  get written(): number {
    return this.#written;
  }

  /** Number of records whose outcome is unknown. */
  get inDoubt(): number {
    return this.#inFlight + this.#unknown;
  }

  /** The earliest failed line. Once all appends have settled, every line before it is written. */
  get failed(): FailedLine | undefined {
    return this.#failed;
  }

  get mayProceed(): boolean {
    return this.#failed === undefined && !this.#isStopped;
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
    if (wasRunning) this.#onEnough?.();
  }

  /** `lineCount` is the number of input lines that were joined into this one. */
  append(line: Uint8Array, lineCount = 1): void {
    if (!this.mayProceed) return;
    const at = { number: this.#lines + 1, recordsBefore: this.#records };
    this.#lines += lineCount;
    // JSON Lines input often has blank lines at the end or as separators.
    if (this.#format === 'json' && line.every(isBlank)) return;
    const value = this.#valueOf(line, at);
    if (value === undefined) return;
    this.#records++;
    this.#inFlight++;
    this.#inFlightBytes += value.length;
    this.#partition.append(value, this.#how).then(
      () => this.#end(value),
      (thrown) => void this.#retry(at, value, toMendlogError(thrown)),
    );
  }

  get isFull(): boolean {
    return this.#inFlight >= IN_FLIGHT_MAX || this.#inFlightBytes >= IN_FLIGHT_BYTES_MAX;
  }

  /** Resolves once in-flight appends are down to half the limit, or the appender has stopped. */
  async waitForCapacity(): Promise<void> {
    await this.#until(
      () =>
        !this.mayProceed ||
        (this.#inFlight <= IN_FLIGHT_MAX / 2 && this.#inFlightBytes <= IN_FLIGHT_BYTES_MAX / 2),
    );
  }

  /** Resolves once the outcome of all is known, or a while after a stop. */
  async allEnded(): Promise<void> {
    await this.#until(() => this.#inFlight === 0 || this.#isOver);
    clearTimeout(this.#drainTimer);
  }

  #valueOf(line: Uint8Array, at: Line): Uint8Array | undefined {
    try {
      return storedValue(line, this.#format);
    } catch (thrown) {
      if (this.#onInvalid === undefined) this.#fail({ ...at, isInvalid: true }, thrown);
      return this.#onInvalid?.(line, at.number);
    }
  }

  async #retry(line: Line, value: Uint8Array, refusal: MendlogError): Promise<void> {
    const beganMs = performance.now();
    let error = refusal;
    for (let send = FIRST_SEND; ; ) {
      const isExpired = !this.mayProceed || performance.now() - beganMs >= RETRY_WINDOW_MS;
      const { action, next } = decideRetry(error, send, { ...BUDGET, isExpired });
      if (action === 'outcome unknown') this.#unknown++;
      if (action !== 'retry') break;
      send = next;
      const pauseMs = Math.max(PAUSE_MS, requestedDelayMs(error));
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
      try {
        await this.#partition.append(value, this.#how);
        this.#end(value);
        return;
      } catch (thrown) {
        error = toMendlogError(thrown);
      }
    }
    this.#fail(line, error);
    this.#release(value);
  }

  #fail(line: Omit<FailedLine, 'error'>, thrown: unknown): void {
    const wasRunning = this.mayProceed;
    if (this.#failed === undefined || line.number < this.#failed.number)
      this.#failed = { ...line, error: toMendlogError(thrown) };
    if (wasRunning) this.#onEnough?.();
  }

  #end(value: Uint8Array): void {
    this.#written++;
    this.#release(value);
  }

  #release(value: Uint8Array): void {
    this.#inFlight--;
    this.#inFlightBytes -= value.length;
    this.#wakeWaiter();
  }

  #wakeWaiter(): void {
    if (this.#waiting?.until() !== true) return;
    this.#waiting.resolve();
    this.#waiting = undefined;
  }

  /** Supports only one waiter at a time. */
  async #until(until: () => boolean): Promise<void> {
    if (until()) return;
    await new Promise<void>((resolve) => {
      this.#waiting = { until, resolve };
    });
  }
}

function isBlank(byte: number): boolean {
  return byte === 0x20 || byte === 0x09;
}
