/** Ports for time and randomness. Production uses system-runtime.ts; the simulator has one per process. */

export interface Timer {
  /** The timer no longer keeps the process alive. */
  unref(): Timer;
}

export interface Clock {
  /** Monotonic milliseconds, for deadlines and durations. */
  now(): number;
}

export interface Runtime extends Clock {
  /** Milliseconds since 1970. */
  wallMs(): number;

  /** Delays are capped at 24 days. */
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

  /** From 0 to below 1; not for secrets. */
  random(): number;
  /** Cryptographically strong in production. */
  randomBytes(length: number): Buffer;
  randomUUID(): string;
}
