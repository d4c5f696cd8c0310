/**
 * Starts the steps of many partitions together, so that they share their calls and flushes. Without rounds they drift
 * apart, and each pays for its own. The steps that arrive during one round start after it, reads and writes in turns.
 */
import type { Runtime } from '@mendlog/transport/runtime';
import { tasksOf } from '@mendlog/transport/tasks';

type Kind = 'read' | 'write';

interface Round {
  readonly due: PromiseWithResolvers<void>;
  readonly steps: Promise<unknown>[];
}

interface RoundOptions {
  /** The longest that a round holds up the next one, which matters if one of its partitions has stalled. */
  readonly waitMsMax: number;
  /** Awaited before each round, so that more steps can join it. */
  readonly gather: () => Promise<void>;
}

const OTHER = { read: 'write', write: 'read' } as const;

export class SharedRounds {
  readonly #runtime: Runtime;
  readonly #options: RoundOptions;
  readonly #next = new Map<Kind, Round>();
  #isRunning = false;

  constructor(runtime: Runtime, options: RoundOptions) {
    this.#runtime = runtime;
    this.#options = options;
  }

  /** Starts a step in the next round of its kind. */
  join<Result>(kind: Kind, step: () => Promise<Result>): Promise<Result> {
    const round = this.#next.getOrInsertComputed(kind, () => ({ due: Promise.withResolvers(), steps: [] }));
    const result = round.due.promise.then(step);
    round.steps.push(result);
    if (!this.#isRunning) tasksOf(this.#runtime).watch('shared-rounds', this.#run(kind));
    return result;
  }

  async #run(first: Kind): Promise<void> {
    const runtime = this.#runtime;
    const { waitMsMax, gather } = this.#options;
    this.#isRunning = true;
    await gather();
    for (let kind = first; this.#next.size > 0; kind = OTHER[kind]) {
      const round = this.#next.get(kind);
      if (round === undefined) continue;
      this.#next.delete(kind);
      round.due.resolve();
      const late = Promise.withResolvers<void>();
      const timer = runtime.setTimeout(late.resolve, waitMsMax);
      await Promise.race([Promise.allSettled(round.steps), late.promise]);
      runtime.clearTimeout(timer);
      await gather();
    }
    this.#isRunning = false;
  }
}
