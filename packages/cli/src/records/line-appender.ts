/**
 * Appends lines as fast as the client does, with a bounded number under way. They keep their order, which costs nothing
 * here: of one partition the batches are full either way.
 *
 * A line that nobody has taken since the cluster is busy, or too much of it is away, is sent again for a while. (So it may
 * stand behind lines that were sent after it.) The first line that fails for good ends it: those under way are waited for,
 * so that it can be said which are written.
 */
import type { AppendOptions, Partition } from '@mendlog/client';
import { type MendlogError, toMendlogError, type WriteLevel } from '@mendlog/core';
import { isOutcomeUnknown } from '../exit-status.js';
import { storedValue, type ValueFormat } from './value-format.js';

interface Line {
  /** The first is 1. */
  readonly number: number;
  /** That the lines before it are to become: an empty one may be none. */
  readonly recordsBefore: number;
}

export interface FailedLine extends Line {
  readonly error: MendlogError;
}

const IN_FLIGHT_MAX = 4096;
const IN_FLIGHT_BYTES_MAX = 16 * 1024 * 1024;
const PATIENCE_MS = 15_000;
const PAUSE_MS = 100;
/** A node that asks for more is not waited for so long. */
const PAUSE_MS_MAX = 2000;
/** After a stop, for the answers to what was sent. */
const FAREWELL_MS = 2000;

export interface LineAppenderOptions {
  readonly format: ValueFormat;
  readonly consistency?: WriteLevel | undefined;
  /** Called at the first failure, or when it is stopped: no more lines are wanted. */
  readonly onEnough?: () => void;
}

export class LineAppender {
  readonly #partition: Pick<Partition<Uint8Array>, 'append'>;
  readonly #format: ValueFormat;
  readonly #how: AppendOptions;
  readonly #onEnough: (() => void) | undefined;
  #written = 0;
  #lines = 0;
  #records = 0;
  /** Records that have failed, and may be written all the same. */
  #unknown = 0;
  #failed: FailedLine | undefined;
  #inFlight = 0;
  #inFlightBytes = 0;
  #isStopped = false;
  #farewell: NodeJS.Timeout | undefined;
  #isOver = false;
  #waiting: { readonly until: () => boolean; readonly resolve: () => void } | undefined;

  constructor(
    partition: Pick<Partition<Uint8Array>, 'append'>,
    { format, consistency, onEnough }: LineAppenderOptions,
  ) {
    this.#partition = partition;
    this.#format = format;
    this.#how = { consistency, pipeline: 'ordered' };
    this.#onEnough = onEnough;
  }

  /** Lines that the cluster has acknowledged. */
  get written(): number {
    return this.#written;
  }

  /** Records that may be written or not. */
  get inDoubt(): number {
    return this.#inFlight + this.#unknown;
  }

  /** The first one in the order of the lines: all before it are written once all have ended. */
  get failed(): FailedLine | undefined {
    return this.#failed;
  }

  get mayProceed(): boolean {
    return this.#failed === undefined && !this.#isStopped;
  }

  /** Nothing is sent a second time from now on, and what is under way is waited for only a little longer. */
  stop(): void {
    const wasGoingOn = this.mayProceed;
    this.#isStopped = true;
    this.#farewell = setTimeout(() => {
      this.#isOver = true;
      this.#look();
    }, FAREWELL_MS);
    this.#look();
    if (wasGoingOn) this.#onEnough?.();
  }

  append(line: Uint8Array): void {
    const at = { number: ++this.#lines, recordsBefore: this.#records };
    // Those who write JSON by lines end a text with an empty one, or part it so.
    if (line.length === 0 && this.#format === 'json') return;
    let value: Uint8Array;
    try {
      value = storedValue(line, this.#format);
    } catch (thrown) {
      this.#fail(at, thrown);
      return;
    }
    this.#records++;
    this.#inFlight++;
    this.#inFlightBytes += value.length;
    this.#partition.append(value, this.#how).then(
      () => this.#end(value),
      (thrown) => void this.#again(at, value, toMendlogError(thrown)),
    );
  }

  get isFull(): boolean {
    return this.#inFlight >= IN_FLIGHT_MAX || this.#inFlightBytes >= IN_FLIGHT_BYTES_MAX;
  }

  /** Resolves once half of what may be under way has ended, or nothing more is to be sent. */
  async room(): Promise<void> {
    await this.#until(
      () =>
        !this.mayProceed ||
        (this.#inFlight <= IN_FLIGHT_MAX / 2 && this.#inFlightBytes <= IN_FLIGHT_BYTES_MAX / 2),
    );
  }

  /** Resolves once the outcome of all is known, or a while after a stop. */
  async allEnded(): Promise<void> {
    await this.#until(() => this.#inFlight === 0 || this.#isOver);
    clearTimeout(this.#farewell);
  }

  async #again(line: Line, value: Uint8Array, refusal: MendlogError): Promise<void> {
    const beganMs = performance.now();
    let error = refusal;
    while (error.retryable && this.mayProceed && performance.now() - beganMs < PATIENCE_MS) {
      const pauseMs = pauseAfter(error);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
      try {
        await this.#partition.append(value, this.#how);
        this.#end(value);
        return;
      } catch (thrown) {
        error = toMendlogError(thrown);
      }
    }
    if (isOutcomeUnknown(error)) this.#unknown++;
    this.#fail(line, error);
    this.#leave(value);
  }

  #fail(line: Line, thrown: unknown): void {
    const wasGoingOn = this.mayProceed;
    if (this.#failed === undefined || line.number < this.#failed.number)
      this.#failed = { ...line, error: toMendlogError(thrown) };
    if (wasGoingOn) this.#onEnough?.();
  }

  #end(value: Uint8Array): void {
    this.#written++;
    this.#leave(value);
  }

  #leave(value: Uint8Array): void {
    this.#inFlight--;
    this.#inFlightBytes -= value.length;
    this.#look();
  }

  #look(): void {
    if (this.#waiting?.until() !== true) return;
    this.#waiting.resolve();
    this.#waiting = undefined;
  }

  /** One may wait. */
  async #until(until: () => boolean): Promise<void> {
    if (until()) return;
    await new Promise<void>((resolve) => {
      this.#waiting = { until, resolve };
    });
  }
}

/** A busy node may say when it wants to be asked again. */
function pauseAfter({ details: { retryAfterMs } }: MendlogError): number {
  return typeof retryAfterMs === 'number'
    ? Math.min(Math.max(retryAfterMs, PAUSE_MS), PAUSE_MS_MAX)
    : PAUSE_MS;
}
