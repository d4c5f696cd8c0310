/**
 * Wraps a database, and returns its free pages to the file system, which LMDB never does. Reads and commits continue
 * meanwhile.
 *
 *   copy the rows in steps, and repeat each commit in the copy --> compare the row counts --> rename it over data.mdb
 *
 * At the rename, both files are flushed and hold the same rows. So a crash may leave either.
 */

import { MendlogError, messageOf, toMendlogError } from '@mendlog/core';
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { EngineSettings } from '../ports/checkpoint-and-block-sizes.ts';
import type {
  Database,
  DatabaseFile,
  DatabaseSpace,
  PageUse,
  RowChange,
  StoredRow,
} from '../ports/database.ts';
import { DatabaseCopy } from './database-copy.ts';
import { missingBytes, ShrinkPolicy } from './shrink-policy.ts';

interface ShrinkingOptions {
  readonly runtime: Runtime;
  readonly settings: EngineSettings;
  /** Called if a shrink fails. Nothing is lost, and the shrink is retried later. */
  readonly onFailure?: ((cause: unknown) => void) | undefined;
}

const TICK_MS = 1000;
/** The reason for an abort that is not a failure of the copy. */
const CANCELLED = Symbol('cancelled');

export class ShrinkingDatabase<File extends DatabaseFile = DatabaseFile> implements Database {
  readonly file: File;
  readonly isVerified: boolean | undefined;
  readonly mayHideRows: boolean | undefined;
  readonly #options: ShrinkingOptions;
  readonly #policy: ShrinkPolicy;
  readonly #task: Task;
  /** The tail of the queue that runs commits and copy steps one at a time. */
  #lastTurn: Promise<void> | undefined;
  #shrinking: Promise<void> | undefined;
  #abort = new AbortController();
  #copy: DatabaseCopy | undefined;
  /** Why the last attempt has not replaced the file. Undefined if it has. */
  #failure: unknown;

  constructor(file: File, options: ShrinkingOptions) {
    const { runtime, settings } = options;
    this.file = file;
    this.isVerified = file.isVerified;
    this.mayHideRows = file.mayHideRows;
    this.#options = options;
    this.#policy = new ShrinkPolicy(settings, runtime.now());
    this.#task = tasksOf(runtime)
      .every('index-shrinking', TICK_MS, () =>
        this.#shrinkIf((space) => this.#policy.isDue(space, runtime.now())),
      )
      .unref();
  }

  get(table: string, key: Buffer): Buffer | undefined {
    return this.file.get(table, key);
  }

  keys(table: string, from: Buffer, direction: 1 | -1): Iterable<Buffer> {
    return this.file.keys(table, from, direction);
  }

  rows(table: string): Iterable<StoredRow> {
    return this.file.rows(table);
  }

  pageUse(): PageUse {
    return this.file.pageUse();
  }

  get runningShrink(): Database['runningShrink'] {
    const [ended, abort] = [this.#shrinking, this.#abort];
    return (
      ended && {
        cancel() {
          abort.abort(new MendlogError('DISK_FULL', 'writes need the disk space'));
          return ended;
        },
      }
    );
  }

  commit(changes: readonly RowChange[]): Promise<void> {
    this.#policy.noteCommit(
      changes.filter(({ value }) => value !== undefined).length,
      this.#options.runtime.now(),
    );
    return this.#inTurn(async () => {
      try {
        await this.file.commit(changes);
      } catch (cause) {
        this.#abort.abort(CANCELLED);
        throw cause;
      }
      // @mutation shrink-misses-commits
      await this.#copy?.follow(changes).catch((cause) => this.#abort.abort(cause));
    });
  }

  commitSync(changes: readonly RowChange[], cleared?: readonly string[]): void {
    this.#abort.abort(CANCELLED);
    this.file.commitSync(changes, cleared);
  }

  /** Shrinks the file by replacing it with a compact copy, or joins the shrink in progress. Never rejects. */
  shrink(): Promise<void> {
    const startMs = this.#options.runtime.now();
    this.#shrinking ??= this.#replaceWithCopy()
      .finally(() => this.file.removeCopy())
      .catch((cause) => this.#report(cause))
      .finally(() => {
        this.#policy.noteAttempt(startMs, this.#options.runtime.now());
        this.#shrinking = undefined;
      });
    return this.#shrinking;
  }

  /**
   * Replaces the file with a fresh copy, which has no trace of deleted rows. A copy in progress may have received a row
   * before it was deleted, so this waits for that copy and then makes another.
   */
  async dropFreePages(): Promise<void> {
    await this.#shrinking;
    if (this.#task.isClosed) throw new MendlogError('CLOSED', 'the store is closed');
    await this.shrink();
    if (this.#failure === CANCELLED)
      throw new MendlogError('OVERLOADED', 'a backup or a failed write has interrupted the copy of data.mdb');
    if (this.#failure !== undefined) throw this.#failure;
  }

  async close(): Promise<void> {
    this.#task.stop();
    // Skip the awaits if nothing was ever committed or is being copied: after a failed start, the files must be closed
    // synchronously.
    if (this.#lastTurn !== undefined || this.#shrinking !== undefined) {
      this.#abort.abort(CANCELLED);
      await Promise.all([this.#shrinking, this.#lastTurn]);
      await this.#shrinkIf((space) => this.#policy.isDueOnClose(space));
    }
    await this.file.close();
  }

  async #shrinkIf(isDue: (space: DatabaseSpace) => boolean): Promise<void> {
    try {
      if (this.#shrinking === undefined && this.file.isReplaceable && isDue(this.file.space()))
        await this.shrink();
    } catch {
      // The directory is inaccessible, which writes report.
    }
  }

  async #replaceWithCopy(): Promise<void> {
    this.#failure = CANCELLED;
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    const { settings } = this.#options;
    // The previous attempt may have failed to delete its copy.
    await this.file.removeCopy();
    const missing = missingBytes(this.file.space(), settings);
    if (missing > 0)
      throw new MendlogError(
        'DISK_FULL',
        `the copy needs ${Math.ceil(missing / 1e6)} MB more of free disk space`,
      );
    const target = await this.file.createCopy();
    const copy = new DatabaseCopy(this.file, target);
    this.#copy = copy;
    const onError = (cause: unknown): void => this.#abort.abort(cause);
    while (!copy.isComplete && !signal.aborted)
      await this.#inTurn(() => copy.step(settings.shrinkStepBytes)).catch(onError);
    await this.#inTurn(async () => {
      this.#copy = undefined;
      try {
        signal.throwIfAborted();
        copy.checkRowCounts();
      } finally {
        await target.close();
      }
      if (await this.file.replaceWithCopy(signal)) this.#failure = undefined;
    });
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const turn = Promise.resolve(this.#lastTurn).then(work);
    this.#lastTurn = turn.catch(() => {});
    return turn;
  }

  #report(cause: unknown): void {
    this.#failure = cause;
    if (cause !== CANCELLED)
      this.#options.onFailure?.(
        new MendlogError(toMendlogError(cause).code, `could not shrink data.mdb: ${messageOf(cause)}`, {
          cause,
        }),
      );
  }
}
