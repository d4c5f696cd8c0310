/**
 * Bounds the memory of the HTTP bodies that one process is reading and storing. A request that finds the pool
 * full waits, which slows its sender down; many senders drop what is refused. One request at a time may
 * exceed the pool, so that requests that each hold a part of it cannot block one another.
 */
import { MendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';

const MIB = 1024 * 1024;
export const BODY_BUDGET = {
  poolBytes: 48 * MIB,
  /** Extra capacity that only requests of up to `smallBytesMax` may use, so that they do not wait behind a backlog. */
  smallPoolBytes: 16 * MIB,
  smallBytesMax: MIB,
  waitMsMax: 10_000,
} as const;

export interface BodyAccount {
  /**
   * Reserves bytes from the pool. Returns undefined if they were available, or else a promise to wait for, which
   * rejects with OVERLOADED if the wait is too long.
   */
  take(bytes: number): Promise<void> | undefined;
  /** Returns all bytes to the pool. */
  close(): void;
}

export class BodyBudget {
  readonly #runtime: Pick<Runtime, 'setTimeout' | 'clearTimeout'>;
  /** Retry callbacks of the requests that wait for memory, oldest first. Each reserves its bytes if they now fit. */
  readonly #waiting = new Set<() => void>();
  #bytes = 0;
  #isOverdrawn = false;

  constructor(runtime: Pick<Runtime, 'setTimeout' | 'clearTimeout'>) {
    this.#runtime = runtime;
  }

  open(): BodyAccount {
    let held = 0;
    let overdraws = false;
    let stopWaiting = () => {};
    const tryTake = (bytes: number): boolean => {
      if (overdraws) return true;
      const { poolBytes, smallPoolBytes, smallBytesMax } = BODY_BUDGET;
      if (this.#bytes + bytes <= poolBytes + (held + bytes <= smallBytesMax ? smallPoolBytes : 0)) {
        held += bytes;
        this.#bytes += bytes;
        return true;
      }
      overdraws = !this.#isOverdrawn;
      this.#isOverdrawn = true;
      return overdraws;
    };
    const wait = (bytes: number) =>
      new Promise<void>((resolve, reject) => {
        const retry = () => {
          if (!tryTake(bytes)) return;
          stopWaiting();
          resolve();
        };
        const timer = this.#runtime.setTimeout(() => {
          stopWaiting();
          reject(new MendlogError('OVERLOADED', 'too many request bodies are in flight; retry later'));
        }, BODY_BUDGET.waitMsMax);
        stopWaiting = () => {
          this.#waiting.delete(retry);
          this.#runtime.clearTimeout(timer);
        };
        this.#waiting.add(retry);
      });
    return {
      take: (bytes) => (tryTake(bytes) ? undefined : wait(bytes)),
      close: () => {
        stopWaiting();
        this.#bytes -= held;
        if (overdraws) this.#isOverdrawn = false;
        [held, overdraws] = [0, false];
        for (const retry of this.#waiting) retry();
      },
    };
  }
}
