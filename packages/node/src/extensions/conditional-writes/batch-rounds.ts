/**
 * Starts the batches of a node's owners together, in rounds. The owners then take each step at the same time, and share
 * its call and its flush. Without rounds they drift apart, and each pays for its own.
 *
 * A round starts when the one before it has ended or is slow, so a stalled partition delays the others only briefly.
 */
import type { Runtime } from '@mendlog/transport/runtime';

const SLOW_MS = 25;

export class BatchRounds {
  readonly #runtime: Pick<Runtime, 'setTimeout' | 'clearTimeout' | 'queueMicrotask'>;
  /** The batches of the next round. */
  #waiting: (() => Promise<unknown>)[] = [];
  #isInRound = false;

  constructor(runtime: Pick<Runtime, 'setTimeout' | 'clearTimeout' | 'queueMicrotask'>) {
    this.#runtime = runtime;
  }

  /** Runs a batch in the next round. */
  run(batch: () => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(() => batch().then(resolve, reject));
      if (this.#isInRound) return;
      this.#isInRound = true;
      this.#runtime.queueMicrotask(() => this.#next());
    });
  }

  #next(): void {
    const batches = this.#waiting;
    this.#waiting = [];
    this.#isInRound = batches.length > 0;
    if (!this.#isInRound) return;
    let isOver = false;
    const end = (): void => {
      if (isOver) return;
      isOver = true;
      this.#runtime.clearTimeout(timer);
      this.#next();
    };
    const timer = this.#runtime.setTimeout(end, SLOW_MS);
    void Promise.all(batches.map((batch) => batch())).then(end);
  }
}
