/**
 * Runs the background work of a node or gateway, so that no error in it ends the application. The supervisor catches,
 * counts and logs the errors of periodic tasks, of work that nobody awaits, and of timer callbacks.
 *
 * `supervise` returns a runtime that has a supervisor, and each component that is given this runtime finds it with
 * `tasksOf`.
 */
import { MendlogError, messageOf } from '@mendlog/core';
import type { Runtime } from '../runtime.ts';
import { Task } from './repeating-task.ts';

/** The result of a run that is neither a success nor a failure, such as one step of a long scan. */
export const UNFINISHED: unique symbol = Symbol('unfinished');

type Level = 'info' | 'warn';

interface SupervisorOptions {
  readonly log?: Record<Level, (message: string, fields: Record<string, unknown>) => void>;
  /** Throws each unexpected error again, so that it fails a test or a simulation. */
  readonly isStrict: boolean;
}

export class TaskSupervisor {
  readonly #runtime: Runtime;
  readonly #options: SupervisorOptions;
  /** One record for each name. Names are literals in the source, which bounds their number. */
  readonly #records = new Map<string, TaskRecord>();
  readonly #tasks = new Set<Task>();
  #isClosed = false;

  constructor(runtime: Runtime, options: SupervisorOptions) {
    this.#runtime = runtime;
    this.#options = options;
  }

  get counts(): TaskCounts[] {
    return [...this.#records.values()].map(({ task, failures, succeededAtMs, failing }) => ({
      task,
      failures,
      succeededAtMs,
      isFailing: failing !== undefined,
    }));
  }

  /** The periodic tasks that keep failing; undefined if there are none. */
  get failing(): FailingTask[] | undefined {
    const failing = [...this.#records.values()].flatMap((record) => record.failing ?? []);
    return failing.length === 0 ? undefined : failing;
  }

  /** Starts a periodic task. An interval of 0 disables it. A run lasts until its promise, if any, settles. */
  every(name: string, intervalMs: number, work: () => unknown): Task {
    const record = this.#recordOf(name);
    let failuresBefore = 0;
    const task: Task = new Task(this.#runtime, {
      intervalMs,
      work: () => {
        failuresBefore = record.failures;
        return work();
      },
      onResult: (result) => this.#onResult(record, result, failuresBefore),
      onError: (error) => this.onUnexpected(name, error),
      onStop: () => {
        this.#tasks.delete(task);
        record.intervals--;
      },
    });
    this.#tasks.add(task);
    record.intervals++;
    if (this.#isClosed) task.stop();
    return task;
  }

  /** Runs work once, now, for a caller that neither awaits it nor can handle its errors. */
  run(name: string, work: () => unknown): void {
    const record = this.#recordOf(name);
    const { failures } = record;
    try {
      const result = work();
      if (result instanceof Promise)
        result.then(
          (value) => this.#onResult(record, value, failures),
          (error: unknown) => this.onUnexpected(name, error),
        );
      else this.#onResult(record, result, failures);
    } catch (error) {
      this.onUnexpected(name, error);
    }
  }

  /** Counts and logs the rejection of a promise that nobody awaits. */
  watch(name: string, work: Promise<unknown>): void {
    this.run(name, () => work);
  }

  /** Counts and logs an error that a task has caught itself. The current run then does not count as a success. */
  report(name: string, error: unknown): void {
    const record = this.#recordOf(name);
    const message = messageOf(error);
    // The text appears in health responses, so hide other errors: a custom store's message may contain anything.
    const shown = error instanceof MendlogError ? message : 'internal error; see the log';
    if (!record.onFailure(shown, this.#runtime.now())) return;
    const stack = error instanceof Error ? error.stack : undefined;
    this.#log('warn', 'a background task failed', {
      task: name,
      failures: record.failures,
      error: message,
      stack,
    });
  }

  /** Counts and logs an error that nothing has handled. A strict supervisor throws it again. */
  onUnexpected(name: string, error: unknown): void {
    this.report(name, error);
    if (this.#options.isStrict) throw error;
  }

  /** Stops the periodic tasks that their owners have not stopped, as after a failed startup. */
  close(): void {
    this.#isClosed = true;
    for (const task of this.#tasks) task.stop();
  }

  #onResult(record: TaskRecord, result: unknown, failuresBefore: number): void {
    if (result === UNFINISHED || record.failures > failuresBefore) return;
    if (record.onSuccess(this.#runtime.wallMs()))
      this.#log('info', 'a background task works again', { task: record.task });
  }

  #recordOf(name: string): TaskRecord {
    return this.#records.getOrInsertComputed(name, () => new TaskRecord(name));
  }

  #log(level: Level, message: string, fields: Record<string, unknown>): void {
    try {
      this.#options.log?.[level](message, fields);
    } catch {
      // The application's logger may be what made the task fail.
    }
  }
}

const supervisors = new WeakMap<Runtime, TaskSupervisor>();

/**
 * Returns a runtime's supervisor. A runtime that is not from `supervise` has no log, so its supervisor is strict: it
 * rethrows unexpected errors.
 */
export function tasksOf(runtime: Runtime): TaskSupervisor {
  return supervisors.getOrInsertComputed(runtime, () => new TaskSupervisor(runtime, { isStrict: true }));
}

/** Returns a runtime with a supervisor of its own, which also catches the errors of its timers, as the task `timer`. */
export function supervise(base: Runtime, options: SupervisorOptions): Runtime {
  const tasks = new TaskSupervisor(base, options);
  const guarded = (callback: () => void) => (): void => tasks.run('timer', callback);
  const runtime: Runtime = {
    now: () => base.now(),
    wallMs: () => base.wallMs(),
    setTimeout: (callback, delayMs) => base.setTimeout(guarded(callback), delayMs),
    clearTimeout: (timer) => base.clearTimeout(timer),
    setInterval: (callback, delayMs) => base.setInterval(guarded(callback), delayMs),
    clearInterval: (timer) => base.clearInterval(timer),
    setImmediate: (callback) => base.setImmediate(guarded(callback)),
    queueMicrotask: (callback) => base.queueMicrotask(guarded(callback)),
    nextIteration: () => base.nextIteration(),
    pause: (delayMs, signal) => base.pause(delayMs, signal),
    random: () => base.random(),
    randomBytes: (length) => base.randomBytes(length),
    randomUUID: () => base.randomUUID(),
  };
  supervisors.set(runtime, tasks);
  return runtime;
}

/**
 * Whether tests have asked for strict supervisors. An environment variable is used because it reaches their worker
 * threads and child processes too.
 */
export function isStrictByEnvironment(): boolean {
  return process.env.STRICT_MENDLOG_TASKS === '1';
}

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

/**
 * Tracks the successes and failures of the background work under one name. It decides when to log a failure, and when a
 * task counts as persistently failing.
 */
class TaskRecord {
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
