/**
 * Limits the number of operations in progress. Waiting callers are served round-robin, so that one with a thousand
 * operations does not hold up the others.
 */

export class Slots {
  #free: number;
  /** The waiting operations of each caller. The first caller in the map gets the next free slot. */
  readonly #waitingByCaller = new Map<string, (() => void)[]>();

  constructor(slots: number) {
    this.#free = slots;
  }

  /**
   * Takes a slot. Returns undefined if one was free, or else a promise that resolves once one is granted. Call
   * `release` afterwards.
   */
  acquire(caller: string): Promise<void> | undefined {
    if (this.#free > 0) {
      this.#free--;
      return undefined;
    }
    return new Promise((resolve) => {
      const waiting = this.#waitingByCaller.getOrInsert(caller, []);
      waiting.push(resolve);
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
