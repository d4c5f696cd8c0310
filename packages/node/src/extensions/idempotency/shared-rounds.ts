/**
 * Lets the keyed appends of all partitions share their requests and commits. An append alternates between reads and writes,
 * and so does this node: the steps that arrive during one round start together after it.
 */
import type { Runtime } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';

type Kind = 'read' | 'write';

interface Round {
  readonly due: PromiseWithResolvers<void>;
  readonly steps: Promise<unknown>[];
}

/** The longest that a round holds up the next one, which matters if one of its partitions has stalled. */
const ROUND_WAIT_MS_MAX = 50;
const OTHER = { read: 'write', write: 'read' } as const;

export class SharedRounds {
  readonly #runtime: Runtime;
  readonly #next = new Map<Kind, Round>();
  #isRunning = false;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Starts a step in the next round of its kind. */
  join<Result>(kind: Kind, step: () => Promise<Result>): Promise<Result> {
    const round = this.#next.getOrInsertComputed(kind, () => ({ due: Promise.withResolvers(), steps: [] }));
    const result = round.due.promise.then(step);
    round.steps.push(result);
    if (!this.#isRunning) tasksOf(this.#runtime).watch('keyed-appends', this.#run(kind));
    return result;
  }

  async #run(first: Kind): Promise<void> {
    const runtime = this.#runtime;
    this.#isRunning = true;
    await runtime.nextIteration();
    for (let kind = first; this.#next.size > 0; kind = OTHER[kind]) {
      const round = this.#next.get(kind);
      if (round === undefined) continue;
      this.#next.delete(kind);
      round.due.resolve();
      const late = Promise.withResolvers<void>();
      const timer = runtime.setTimeout(late.resolve, ROUND_WAIT_MS_MAX);
      await Promise.race([Promise.allSettled(round.steps), late.promise]);
      runtime.clearTimeout(timer);
      // The appends of this round submit their next steps meanwhile.
      await runtime.nextIteration();
    }
    this.#isRunning = false;
  }
}
