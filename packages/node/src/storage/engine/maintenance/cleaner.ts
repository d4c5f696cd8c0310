/** Removes trimmed records in the background, a step per turn of the event loop. */

import type { Runtime } from '@mendlog/transport/runtime';
import type { StoreState } from '../index/store-state.js';
import { cleanStep } from '../writes/trims.js';
import type { Checkpointer } from './checkpointer.js';

interface CleanerOptions {
  readonly runtime: Runtime;
  readonly state: StoreState;
  readonly checkpointer: Checkpointer;
  /** The state is unusable. */
  readonly onBroken: (cause: unknown) => void;
}

const RETRY_MS = 1000;

export class Cleaner {
  readonly #options: CleanerOptions;
  readonly #stopping = new AbortController();
  #running: Promise<void> | undefined;

  constructor(options: CleanerOptions) {
    this.#options = options;
  }

  /** Resolves when nothing is left to remove, or the cleaner is stopped. Never rejects. */
  run(): Promise<void> | undefined {
    if (this.#options.state.uncleaned.size > 0) this.#running ??= this.#clean().catch(this.#options.onBroken);
    return this.#running;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #clean(): Promise<void> {
    const { runtime, state, checkpointer } = this.#options;
    const { signal } = this.#stopping;
    while (state.uncleaned.size > 0)
      for (const partition of state.uncleaned) {
        await runtime.nextIteration();
        if (signal.aborted) return;
        if (state.tables.changedRows >= state.settings.checkpointRows)
          await checkpointer.run().catch(() => runtime.pause(RETRY_MS, signal));
        else if (state.uncleaned.has(partition)) cleanStep(state, partition);
      }
    this.#running = undefined;
  }
}
