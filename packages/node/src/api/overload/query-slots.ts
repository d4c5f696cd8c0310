/**
 * Limits the concurrent queries whose response can be large, because its size is known only once it is in
 * memory. Callers take turns, so that one with a thousand scans does not hold up the others. The queue is
 * bounded by admission control.
 */
import { LIMITS } from '@mendlog/core';

export class QuerySlots {
  #free: number;
  /** Ordered by whose turn it is. */
  readonly #waitingByCaller = new Map<string, (() => void)[]>();

  constructor(slots: number = LIMITS.largeQueriesMax) {
    this.#free = slots;
  }

  /** Returns undefined if a slot was free, or else a promise of one. Call `release` afterwards. */
  acquire(caller: string): Promise<void> | undefined {
    if (this.#free > 0) {
      this.#free--;
      return undefined;
    }
    return new Promise((resolve) => {
      const waiting = this.#waitingByCaller.get(caller) ?? [];
      waiting.push(resolve);
      this.#waitingByCaller.set(caller, waiting);
    });
  }

  release(): void {
    const [next] = this.#waitingByCaller;
    if (next === undefined) {
      this.#free++;
      return;
    }
    const [caller, waiting] = next;
    waiting.shift()?.();
    this.#waitingByCaller.delete(caller);
    if (waiting.length > 0) this.#waitingByCaller.set(caller, waiting);
  }
}
