/** A loaded state with the tasks that change it. It runs until the store closes or the state proves unusable. */

import { MendlogError, messageOf } from '@mendlog/core';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import { CommitQueue } from './commit-queue.ts';
import { loadState } from './crash-recovery.ts';
import type { StoreState } from './indexes/store-state.ts';
import { NO_CHANGE } from './journal/commands.ts';
import type { Journal } from './journal/journal.ts';
import { Checkpointer } from './maintenance/checkpointer.ts';
import { DiskReserve } from './maintenance/disk-reserve.ts';
import { Cleaner } from './maintenance/remove-trimmed-records.ts';
import type { BlockStoreOptions } from './store-options.ts';
import type { Applied } from './writes/apply-records.ts';
import type { HashedCommand, Outcome } from './writes/execute.ts';
import { recountStale } from './writes/recount.ts';

interface EngineEvents {
  readonly onApplied: (applied: Applied) => void;
  /** Called at most once, when the in-memory state becomes unusable and has to be reloaded. */
  readonly onBroken: (cause: unknown) => void;
}

const TICK_MS = 1000;

export class RunningEngine {
  readonly state: StoreState;
  readonly queue: CommitQueue;
  readonly checkpointer: Checkpointer;
  readonly cleaner: Cleaner;
  readonly journal: Journal;
  /** The error that calls fail with. Set once the state is unusable. */
  failure: MendlogError | undefined;
  readonly #events: EngineEvents;
  readonly #task: Task | undefined;

  constructor(options: BlockStoreOptions, events: EngineEvents, previous: StoreState | undefined) {
    const { runtime, files, compress, storeId, watch, onFailure = () => {} } = options;
    const tasks = tasksOf(runtime);
    const onBroken = (cause: unknown): void => this.#break(cause);
    const { state, journal } = loadState(options, onBroken, previous);
    const reserve = new DiskReserve(files, state);
    const parts = { runtime, files, compress, storeId, watch, state, journal, reserve, onFailure, onBroken };
    const checkpointer = new Checkpointer(parts);
    const onExecuted = (command: HashedCommand, outcome: Outcome, index: number): void => {
      options.onCommand?.(command, state.row.sequence, index);
      if (typeof outcome !== 'boolean') events.onApplied(outcome);
      if (state.uncleaned.size > 0) tasks.run('storage-cleanup', () => this.cleaner.run());
    };
    this.state = state;
    this.checkpointer = checkpointer;
    this.cleaner = new Cleaner({ ...parts, checkpointer, submit: (command) => this.queue.submit(command) });
    this.queue = new CommitQueue({ ...parts, checkpointer, onExecuted });
    this.journal = journal;
    this.#events = events;
    const tick = (): void => {
      try {
        for (const partition of state.damaged) {
          recountStale(state, partition);
          if (!partition.corrupt.isEmpty) continue;
          state.damaged.delete(partition);
          partition.unload();
        }
        const remembered = state.documents.corrupt;
        if (state.damaged.size === 0 && remembered.get('all') !== undefined) remembered.delete('all');
        checkpointer.runIfDue();
        // Finds out whether the disk has recovered, even if nothing else is written.
        if (this.queue.isRefused && this.queue.isIdle) this.queue.submit(NO_CHANGE).catch(() => {});
        if (this.queue.isIdle && checkpointer.idleMs >= state.settings.checkpointMs / 4)
          tasks.run('journal-shrinking', () => journal.shrink());
      } catch (cause) {
        tasks.report('storage-maintenance', cause);
        onFailure(cause);
      }
    };
    this.#task = tasks.every('storage-maintenance', TICK_MS, tick).withoutBackoff().unref();
    tasks.run('storage-cleanup', () => this.cleaner.run());
  }

  /** Stops the background tasks, and resolves once the engine has finished writing. Never rejects. */
  async stop(): Promise<void> {
    this.#task?.stop();
    await Promise.all([this.cleaner.stop(), this.queue.drained()]);
    await this.checkpointer.stop(this.failure === undefined);
    await this.journal.shrink();
  }

  #break(cause: unknown): void {
    // While the state loads, the error reaches the caller instead.
    if (this.failure !== undefined || this.#task === undefined) return;
    this.failure = new MendlogError('DISK_FAILED', `the store is reloading: ${messageOf(cause)}`, { cause });
    this.queue.fail(this.failure);
    void this.checkpointer.stop(false);
    this.#events.onBroken(cause);
  }
}
