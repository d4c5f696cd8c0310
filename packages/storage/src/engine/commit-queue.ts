/** Writes commands to the journal in group commits, and executes them once they are flushed. */

import { codeOf, MendlogError, toMendlogError } from '@mendlog/core';
import { unknownOutcome } from '../disk/disk-errors.ts';
import type { ArrivingFrames } from './blocks/block-encoding.ts';
import { totalBytes } from './blocks/frames.ts';
import type { StoreState } from './indexes/store-state.ts';
import { type Command, type DecodedCommand, encodeCommand } from './journal/commands.ts';
import type { Journal } from './journal/journal.ts';
import type { Checkpointer } from './maintenance/checkpointer.ts';
import { type DiskReserve, loadOf, sumOfLoads } from './maintenance/disk-reserve.ts';
import type { BlockStoreOptions } from './store-options.ts';
import { execute, type HashedCommand, hashCommand, type Outcome } from './writes/execute.ts';

interface CommitQueueOptions {
  readonly state: StoreState;
  readonly journal: Journal;
  readonly checkpointer: Checkpointer;
  readonly reserve: DiskReserve;
  readonly storeId: () => string;
  readonly watch: BlockStoreOptions['watch'];
  readonly onExecuted: (command: HashedCommand, outcome: Outcome, index: number) => void;
  /** Called if executing a command fails, which leaves the in-memory state unusable. */
  readonly onBroken: (cause: unknown) => void;
}

interface Waiting extends DecodedCommand {
  readonly encoded: readonly Uint8Array[];
  /** The size of `encoded`. */
  readonly bytes: number;
  readonly hasRecords: boolean;
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (cause: unknown) => void;
}

/** The memory overhead of a queued command, in addition to its encoded bytes. */
const COMMAND_BYTES = 512;

export class CommitQueue {
  /** Whether the last write to the journal failed. */
  isRefused = false;
  readonly #options: CommitQueueOptions;
  #waiting: Waiting[] = [];
  #waitingBytes = 0;
  #draining: Promise<void> | undefined;
  #failure: MendlogError | undefined;

  constructor(options: CommitQueueOptions) {
    this.#options = options;
  }

  /**
   * Queues a command, and resolves once it is flushed and executed. Rejects like Store.apply(), or with OVERLOADED if
   * the queue is full.
   */
  submit(command: Command, groups?: readonly ArrivingFrames[]): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#waitingBytes >= this.#options.state.settings.queueBytesMax)
        throw new MendlogError('OVERLOADED', 'too many writes are waiting for the disk: nothing was written');
      const { encoded, command: own, frames } = encodeCommand(command, groups);
      const bytes = totalBytes(encoded);
      this.#waiting.push({
        encoded,
        bytes,
        command: own,
        frames,
        shipped: groups?.map((group) => group.encoded),
        hasRecords: command.kind === 'apply',
        resolve,
        reject,
      });
      this.#waitingBytes += bytes + COMMAND_BYTES;
      this.#draining ??= this.#drain();
    });
  }

  /** Rejects the commands that are not in the journal yet, and all later ones. */
  fail(failure: MendlogError): void {
    this.#failure = failure;
    for (const { reject } of this.#waiting.splice(0)) reject(failure);
  }

  get isIdle(): boolean {
    return this.#draining === undefined;
  }

  async drained(): Promise<void> {
    await this.#draining;
  }

  async #drain(): Promise<void> {
    // Yield first, so that commands submitted in the same tick share a flush.
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      let batch = this.#take();
      try {
        await this.#makeRoom(batch);
      } catch (cause) {
        // Trims and metadata may still fit.
        for (const { hasRecords, reject } of batch) if (hasRecords) reject(cause);
        batch = batch.filter(({ hasRecords }) => !hasRecords);
      }
      try {
        if (batch.length > 0) await this.#commit(batch);
      } catch (cause) {
        for (const { reject } of batch) reject(cause);
      }
      this.#options.checkpointer.runIfFull();
    }
    this.#draining = undefined;
  }

  #take(): Waiting[] {
    const bytesMax = this.#options.state.settings.checkpointBytes / 4;
    let [count, bytes] = [0, 0];
    while (count < this.#waiting.length && bytes < bytesMax)
      bytes += (this.#waiting[count++] as Waiting).bytes;
    this.#waitingBytes -= bytes + count * COMMAND_BYTES;
    return this.#waiting.splice(0, count);
  }

  /** Waits until the batch's records can be accepted, running checkpoints if necessary. Rejects if they cannot be. */
  async #makeRoom(batch: readonly Waiting[]): Promise<void> {
    const { state, journal, checkpointer, reserve } = this.#options;
    if (!batch.some(({ hasRecords }) => hasRecords)) return;
    if (!reserve.hasPlenty) await this.#admit(batch);
    while (!journal.hasRoom(true) || state.tables.changedRows >= 2 * state.settings.checkpointRows)
      await checkpointer.run();
  }

  /**
   * Rejects with DISK_FULL unless the batch and its checkpoint fit on the disk without using the space reserved for
   * maintenance.
   */
  async #admit(batch: readonly Waiting[]): Promise<void> {
    const { state, checkpointer, reserve, watch } = this.#options;
    const bytes = batch.reduce((sum, one) => sum + one.bytes, 0);
    const rows = batch.map(loadOf).reduce(sumOfLoads);
    const fits = (): boolean => reserve.admits(bytes, rows);
    if (fits()) return;
    await checkpointer.reclaim();
    if (fits()) return;
    // @mutation shrink-refuses-writes
    await state.tables.database.runningShrink?.cancel();
    if (fits()) return;
    const error = new MendlogError('DISK_FULL', 'the disk is full: nothing was written');
    watch?.refused('reserve', error, fits);
    throw error;
  }

  async #waitForJournal(batch: readonly Waiting[]): Promise<void> {
    const { journal, checkpointer } = this.#options;
    try {
      while (!journal.hasRoom(false)) await checkpointer.run();
    } catch (cause) {
      // On a full disk, the checkpoint may fit only after a trim, so the journal may grow somewhat past its limit.
      // `clean` commands must not use up that margin, since the cleaner also works without the journal.
      const mayOverrun = journal.mayOverrun && batch.some(({ command }) => command.kind !== 'clean');
      if (codeOf(cause) !== 'DISK_FULL' || !mayOverrun) throw cause;
    }
  }

  async #commit(batch: Waiting[]): Promise<void> {
    const { state, journal, storeId, onExecuted, onBroken } = this.#options;
    if (!journal.hasRoom(false)) await this.#waitForJournal(batch);
    if (this.#failure !== undefined) throw this.#failure;
    if (state.row.storeId !== storeId()) {
      const renewal = encodeCommand({ kind: 'renew', storeId: storeId() });
      batch.unshift({
        ...renewal,
        bytes: totalBytes(renewal.encoded),
        hasRecords: false,
        resolve: () => {},
        reject: () => {},
      });
    }
    const [written, hashed] = await Promise.allSettled([this.#write(batch), this.#hash(batch)]);
    this.isRefused = written.status === 'rejected';
    if (written.status === 'rejected') {
      this.#options.watch?.refused(
        'journal',
        toMendlogError(written.reason),
        () => !this.isRefused || this.#failure !== undefined,
      );
      throw written.reason;
    }
    try {
      if (hashed.status === 'rejected') throw hashed.reason;
      state.row.sequence = written.value;
      for (const [i, command] of hashed.value.entries()) {
        if (this.#failure !== undefined) throw this.#failure;
        const outcome = execute(state, command);
        batch[i]?.resolve(outcome);
        onExecuted(command, outcome, i);
      }
    } catch (cause) {
      onBroken(cause);
      throw unknownOutcome(cause);
    }
  }

  async #hash(batch: readonly Waiting[]): Promise<HashedCommand[]> {
    return batch.map((waiting) => hashCommand(this.#options.state, waiting));
  }

  async #write(batch: readonly Waiting[]): Promise<number> {
    const { state, journal, checkpointer, reserve } = this.#options;
    const [commands, hasRecords] = [
      batch.flatMap(({ encoded }) => encoded),
      batch.some((one) => one.hasRecords),
    ];
    try {
      return await reserve.beforeShrink(() => journal.write(commands, hasRecords));
    } catch (cause) {
      if (hasRecords || codeOf(cause) !== 'DISK_FULL') throw cause;
      // After a checkpoint, the journal starts over in space that it already has.
      await checkpointer.run().catch(() => {});
      await reserve.free(totalBytes(commands) + state.settings.checkpointBytes / 4, 'journal');
      return await journal.write(commands, hasRecords);
    }
  }
}
