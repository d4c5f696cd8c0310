/**
 * Returns LMDB's free pages to the disk, which LMDB never does. Reads and commits go on meanwhile.
 *
 *   copy the rows in steps, and repeat each commit in the copy --> compare the row counts --> rename it over data.mdb
 *
 * At the rename, both files are flushed and hold the same rows. So a crash may leave either.
 */

import { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '@mendlog/core';
import type { Timer } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type DatabaseSpace, missingBytes, ShrinkPolicy } from '../maintenance/shrink-policy.js';
import type { RowChange } from '../ports/database.js';
import type { EngineSettings } from '../settings/checkpoint-and-block-sizes.js';
import { DatabaseCopy } from './database-copy.js';
import { type DatabaseOptions, LmdbDatabase } from './lmdb-database.js';

interface ShrinkingOptions extends DatabaseOptions {
  readonly settings: EngineSettings;
  /** Nothing is lost, and it is tried again later. */
  readonly onFailure?: ((cause: unknown) => void) | undefined;
}

const TICK_MS = 1000;
/** The reason for an abort that is not a failure of the copy. */
const CANCELLED = Symbol('cancelled');

export class ShrinkingDatabase extends LmdbDatabase {
  readonly #copyFolder: string;
  readonly #options: ShrinkingOptions;
  readonly #policy: ShrinkPolicy;
  readonly #timer: Timer;
  /** The last commit or step. They take turns. */
  #lastTurn: Promise<void> | undefined;
  #shrinking: Promise<void> | undefined;
  #abort = new AbortController();
  #copy: DatabaseCopy | undefined;

  constructor(folder: string, options: ShrinkingOptions) {
    const copyFolder = join(folder, 'shrinking');
    rmSync(copyFolder, { recursive: true, force: true });
    super(folder, options);
    this.#copyFolder = copyFolder;
    this.#options = options;
    this.#policy = new ShrinkPolicy(options.settings, systemRuntime.now());
    this.#timer = systemRuntime
      .setInterval(
        () => void this.#shrinkIf((space) => this.#policy.isDue(space, systemRuntime.now())),
        TICK_MS,
      )
      .unref();
  }

  override commit(changes: readonly RowChange[]): Promise<void> {
    this.#policy.noteCommit(changes.filter(({ value }) => value !== undefined).length, systemRuntime.now());
    return this.#inTurn(async () => {
      try {
        await super.commit(changes);
      } catch (cause) {
        this.#abort.abort(CANCELLED);
        throw cause;
      }
      await this.#copy?.follow(changes).catch((cause) => this.#abort.abort(cause));
    });
  }

  override commitSync(changes: readonly RowChange[], cleared?: readonly string[]): void {
    this.#abort.abort(CANCELLED);
    super.commitSync(changes, cleared);
  }

  /** Joins the running attempt or starts one. Never rejects. */
  shrink(): Promise<void> {
    const startMs = systemRuntime.now();
    this.#shrinking ??= this.#replaceWithCopy()
      .finally(() => rm(this.#copyFolder, { recursive: true, force: true }))
      .catch((cause) => this.#report(cause))
      .finally(() => {
        this.#policy.noteAttempt(startMs, systemRuntime.now());
        this.#shrinking = undefined;
      });
    return this.#shrinking;
  }

  override async close(): Promise<void> {
    systemRuntime.clearInterval(this.#timer);
    // After a failed start, the files have to be closed on return.
    if (this.#lastTurn !== undefined) {
      this.#abort.abort(CANCELLED);
      await Promise.all([this.#shrinking, this.#lastTurn]);
      await this.#shrinkIf((space) => this.#policy.isDueOnClose(space));
    }
    await super.close();
  }

  async #shrinkIf(isDue: (space: DatabaseSpace) => boolean): Promise<void> {
    try {
      if (this.#shrinking === undefined && this.environment.isReplaceable && isDue(this.environment.space()))
        await this.shrink();
    } catch {
      // The directory is inaccessible, which writes report.
    }
  }

  async #replaceWithCopy(): Promise<void> {
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    // The last attempt may have failed to remove its rows.
    rmSync(this.#copyFolder, { recursive: true, force: true });
    const missing = missingBytes(this.environment.space());
    if (missing > 0) throw new Error(`the copy needs ${Math.ceil(missing / 1e6)} MB more of free disk space`);
    const target = new LmdbDatabase(this.#copyFolder);
    const copy = new DatabaseCopy(this, target);
    this.#copy = copy;
    const onError = (cause: unknown): void => this.#abort.abort(cause);
    while (!copy.isComplete && !signal.aborted) await this.#inTurn(() => copy.step()).catch(onError);
    await this.#inTurn(async () => {
      this.#copy = undefined;
      try {
        signal.throwIfAborted();
        copy.checkRowCounts();
      } finally {
        await target.close();
      }
      await this.environment.replaceWith(this.#copyFolder, signal);
    });
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const turn = Promise.resolve(this.#lastTurn).then(work);
    this.#lastTurn = turn.catch(() => {});
    return turn;
  }

  #report(cause: unknown): void {
    if (cause !== CANCELLED)
      this.#options.onFailure?.(new Error(`could not shrink data.mdb: ${messageOf(cause)}`, { cause }));
  }
}
