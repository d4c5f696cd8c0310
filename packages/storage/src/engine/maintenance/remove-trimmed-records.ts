/** Removes trimmed records in the background, a step per commit. */

import type { Runtime } from '@mendlog/transport/runtime';
import type { StoreState } from '../indexes/store-state.ts';
import type { Command } from '../journal/commands.ts';
import { cleanStep } from '../writes/trims.ts';
import type { Checkpointer } from './checkpointer.ts';

interface CleanerOptions {
  readonly runtime: Runtime;
  readonly state: StoreState;
  readonly checkpointer: Checkpointer;
  readonly submit: (command: Command) => Promise<unknown>;
  /** Called if a removal step throws, which leaves the in-memory state unusable. */
  readonly onBroken: (cause: unknown) => void;
}

export class Cleaner {
  readonly #options: CleanerOptions;
  #isStopped = false;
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
    this.#isStopped = true;
    await this.#running;
  }

  async #clean(): Promise<void> {
    const { runtime, state, checkpointer, submit } = this.#options;
    while (state.uncleaned.size > 0)
      for (const partition of state.uncleaned) {
        await runtime.nextIteration();
        // Continue even if the checkpoint or the journal fails, because on a full disk only removals can free space.
        if (state.tables.changedRows >= state.settings.checkpointRows)
          await checkpointer.run().catch(() => {});
        if (this.#isStopped) return;
        await submit({ kind: 'clean', partitionId: partition.id }).catch(() => {
          if (!this.#isStopped && state.uncleaned.has(partition)) cleanStep(state, partition);
        });
      }
    this.#running = undefined;
  }
}
