/**
 * Injectable interfaces for time and randomness. Production uses system-runtime.ts; the simulator has one per process.
 */

export interface Timer {
  /** Lets the process exit while the timer is pending. */
  unref(): Timer;
}

export interface Clock {
  /** Monotonic milliseconds, for deadlines and durations. */
  now(): number;
}

export interface Runtime extends Clock {
  /** Milliseconds since 1970. */
  wallMs(): number;

  /** Schedules a callback once. Delays are capped at 24 days. */
  setTimeout(callback: () => void, delayMs: number): Timer;
  clearTimeout(timer: Timer | undefined): void;
  setInterval(callback: () => void, delayMs: number): Timer;
  clearInterval(timer: Timer | undefined): void;
  setImmediate(callback: () => void): void;
  queueMicrotask(callback: () => void): void;
  /** Resolves in the next iteration of the event loop. */
  nextIteration(): Promise<void>;
  /** Resolves after the delay, or as soon as the signal aborts. */
  pause(delayMs: number, signal?: AbortSignal): Promise<void>;

  /** Returns a random number from 0 to below 1. Not suitable for secrets. */
  random(): number;
  /** Returns random bytes, which are cryptographically strong in production. */
  randomBytes(length: number): Buffer;
  randomUUID(): string;
}
