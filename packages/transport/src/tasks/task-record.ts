/**
 * Tracks the successes and failures of the background work under one name. It decides when to log a failure, and when a
 * task counts as persistently failing.
 */

export interface TaskCounts {
  readonly task: string;
  /** Failures since startup. */
  readonly failures: number;
  /** The time of the last success in milliseconds since 1970, or 0. */
  readonly succeededAtMs: number;
  readonly isFailing: boolean;
}

/** A periodic task that keeps failing. */
export interface FailingTask {
  readonly task: string;
  /** Failures since the last success. */
  readonly failures: number;
  /** The message of the last error if that was a MendlogError. Other errors get a generic text here, and are logged. */
  readonly error: string;
}

/** A task counts as failing after FAILING_RUNS_MIN consecutive failures that span at least FAILING_MS_MIN. */
const FAILING_RUNS_MIN = 3;
const FAILING_MS_MIN = 2000;
const WARNING_INTERVAL_MS = 60_000;
const MESSAGE_LENGTH_MAX = 200;

export class TaskRecord {
  readonly task: string;
  failures = 0;
  succeededAtMs = 0;
  /** The number of periodic tasks that are scheduled under this name. */
  intervals = 0;
  #streak: { failures: number; firstMs: number; lastMs: number; error: string } | undefined;
  #warnedMs = Number.NEGATIVE_INFINITY;
  #isStreakLogged = false;

  constructor(task: string) {
    this.task = task;
  }

  /**
   * The details of a task that keeps failing, or undefined. Always undefined for one-off work, since no later success
   * would clear it.
   */
  get failing(): FailingTask | undefined {
    if (this.#streak === undefined || this.intervals === 0) return undefined;
    const { failures, firstMs, lastMs, error } = this.#streak;
    const isFailing = failures >= FAILING_RUNS_MIN && lastMs - firstMs >= FAILING_MS_MIN;
    return isFailing ? { task: this.task, failures, error } : undefined;
  }

  /** Records a success. Returns true if it ends failures that were logged. */
  onSuccess(wallMs: number): boolean {
    const hasRecovered = this.#isStreakLogged;
    this.succeededAtMs = wallMs;
    this.#streak = undefined;
    this.#isStreakLogged = false;
    return hasRecovered;
  }

  /** Records a failure. Returns true if it should be logged. */
  onFailure(message: string, nowMs: number): boolean {
    const { failures = 0, firstMs = nowMs } = this.#streak ?? {};
    this.failures++;
    this.#streak = {
      failures: failures + 1,
      firstMs,
      lastMs: nowMs,
      error: message.slice(0, MESSAGE_LENGTH_MAX),
    };
    if (nowMs - this.#warnedMs < WARNING_INTERVAL_MS) return false;
    this.#warnedMs = nowMs;
    this.#isStreakLogged = true;
    return true;
  }
}
