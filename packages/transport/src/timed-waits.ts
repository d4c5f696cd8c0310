/** Waits that give up after a time or at a signal, and leave no timer or listener behind. */
import type { Runtime } from './runtime.ts';

type Timers = Pick<Runtime, 'setTimeout' | 'clearTimeout'>;

/** Resolves to whether the work has ended in time, and rejects if it has failed by then. Late work continues. */
export function endsWithin(timers: Timers, timeoutMs: number, work: Promise<unknown>): Promise<boolean> {
  if (timeoutMs === Number.POSITIVE_INFINITY) return work.then(() => true);
  return new Promise((resolve, reject) => {
    const timer = timers.setTimeout(() => resolve(false), timeoutMs);
    work.finally(() => timers.clearTimeout(timer)).then(() => resolve(true), reject);
  });
}

/** Callers that wait for a condition on some state. The owner of that state calls `check()` when it changes. */
export class Waiters {
  readonly #checks = new Set<() => void>();

  get size(): number {
    return this.#checks.size;
  }

  /** Resolves to true once `isMet` holds, or to false at the timeout. */
  until(timers: Timers, timeoutMs: number, isMet: () => boolean): Promise<boolean> {
    if (isMet()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const end = (isInTime: boolean): void => {
        timers.clearTimeout(timer);
        this.#checks.delete(check);
        resolve(isInTime);
      };
      const check = () => isMet() && end(true);
      const timer = timers.setTimeout(() => end(false), timeoutMs);
      this.#checks.add(check);
    });
  }

  /** Resolves at the next `check()` at which `isMet` holds, or when the signal aborts. */
  next(signal: AbortSignal | undefined, isMet = (): boolean => true): Promise<void> {
    if (signal?.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        signal?.removeEventListener('abort', end);
        this.#checks.delete(check);
        resolve();
      };
      const check = () => isMet() && end();
      signal?.addEventListener('abort', end);
      this.#checks.add(check);
    });
  }

  check(): void {
    for (const check of this.#checks) check();
  }
}
