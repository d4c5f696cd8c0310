/**
 * An LMDB environment that survives disk errors. LMDB itself abandons an environment, even for reads, once it
 * fails to write the meta page.
 *
 *   a commit fails --> the environment is reopened immediately: reads continue
 *                  --> an existing row is rewritten until the disk accepts it --> commits resume
 *
 * A failed commit leaves nothing behind: LMDB reverts, or is made to revert, to the previous
 * transaction, and the next one overwrites its meta page. Until that is flushed a crash could revive the
 * commit, so a caller that waits too long gets an unknown outcome.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { endsWithin } from '@mendlog/transport/timed-waits';
import type { Key } from 'lmdb';
import { copyPermissions } from '../data-dir/dir-owner.ts';
import { flushFile, flushFolder, flushToDisk, renamePatiently } from '../data-dir/durable-file.ts';
import { diskError, freeBytes, unknownOutcome } from '../disk/disk-errors.ts';
import { DiskWatch } from '../disk/disk-watch.ts';
import { bytesInUse, DiskSpace } from './disk-space.ts';
import { DriveFlush } from './drive-flush.ts';
import { openLmdb } from './open-lmdb.ts';
import { CommitFailure, copyEnvironment, OpenedEnvironment } from './opened-environment.ts';
import { RetryLoop } from './retry-loop.ts';
import { Table, type TableOptions } from './table.ts';
import { undoTransaction } from './validate-file.ts';

interface EnvironmentOptions {
  /** Notified of rejected writes. */
  readonly watch?: DiskWatch | undefined;
  /** Rewrites an existing row, to test whether the disk accepts writes again. Called inside a commit. */
  readonly touch: () => void;
}

const FILES = ['lock.mdb', 'data.mdb'];
/** The unit of `blocks` in stat(2). */
const BLOCK_BYTES = 512;
/** How long callers wait for the outcome of a failure. */
const OUTCOME_TIMEOUT_MS = 1000;

/** The state from a failed commit until the disk accepts one again. */
interface Trouble {
  /** The error that commits get meanwhile. */
  refusal: MendlogError;
  /** Retries a write until the disk accepts it. */
  readonly attempts: RetryLoop;
}

export class Environment {
  readonly path: string;
  readonly #options: EnvironmentOptions;
  readonly #room: DiskSpace;
  readonly #watch: DiskWatch;
  /** Flushes the drive's cache after each commit. Set on the platforms where LMDB does not do that itself. */
  readonly #drive: DriveFlush | undefined;
  readonly #tables: Pick<Table<unknown, string>, 'name' | 'openIn' | 'getStats'>[] = [];
  readonly #copies = new Set<Promise<void>>();
  readonly #commits = new Set<Promise<void>>();
  /** The current LMDB instance. It may be a failed one that has not been reopened yet. */
  #opened: OpenedEnvironment;
  #trouble: Trouble | undefined;
  #isClosed = false;
  /** Whether commit() has been called. */
  #hasCommitted = false;
  /**
   * Whether the directory entry of data.mdb has been flushed. Until it is, a power cut could bring back a file that
   * this or an earlier process has replaced.
   */
  #isNameFlushed = false;
  #flushingName: Promise<void> | undefined;
  #pageUse = { pageBytes: 0, usedBytes: 0, spareBytes: 0 };
  #isPageUseStale = true;

  constructor(path: string, options: EnvironmentOptions) {
    this.path = path;
    this.#watch = options.watch ?? new DiskWatch();
    this.#options = options;
    this.#room = new DiskSpace(path, {
      // A failed environment has no statistics.
      end: () => (this.#opened.failure === undefined ? this.#opened.end : 0),
      room: () => (this.#opened.failure === undefined ? this.#freeBytesInFile() : 0),
    });
    if (process.platform !== 'linux')
      this.#drive = new DriveFlush(join(path, 'data.mdb'), (cause) =>
        this.#watch.refused(path, diskError(cause, path), () => this.#drive?.isFailing !== true),
      );
    this.#opened = this.#openNow();
  }

  table<V, K extends Key>(options: TableOptions): Table<V, K> {
    const table = new Table<V, K>(options, () => {
      throw this.#refusal();
    });
    table.openIn(this.#opened.root);
    this.#tables.push(table);
    return table;
  }

  /**
   * Runs `write` in one transaction. Rejects with DISK_FULL, DISK_FAILED or CLOSED if nothing was
   * written, or with WRITE_TIMEOUT if the outcome is unknown.
   */
  async commit(write: () => void): Promise<void> {
    this.#hasCommitted = true;
    const commit = this.#commit(write);
    this.#commits.add(commit);
    await commit.finally(() => {
      this.#commits.delete(commit);
      this.#isPageUseStale = true;
    });
  }

  async #commit(write: () => void): Promise<void> {
    if (this.#trouble !== undefined)
      await endsWithin(systemRuntime, OUTCOME_TIMEOUT_MS, this.#trouble.attempts.next());
    if (this.#trouble !== undefined || this.#isClosed) throw this.#refusal();
    if (!this.#isNameFlushed) await this.#flushName();
    this.#room.check();
    try {
      await this.#opened.write(write);
    } catch (cause) {
      if (!(cause instanceof CommitFailure)) throw cause;
      this.#trouble ??= this.#beginRecovery(cause);
      const trouble = this.#trouble;
      // Commits settle in order.
      if (this.#drive !== undefined) await this.#drive.settled();
      return await this.#outcome(trouble);
    }
    if (this.#drive !== undefined) await this.#drive.flush();
  }

  /** A synchronous commit. Throws LMDB's errors unchanged. */
  commitSync(write: () => void): void {
    this.#room.check();
    if (!this.#isNameFlushed) flushFolder(this.path);
    this.#isNameFlushed = true;
    this.#isPageUseStale = true;
    this.#opened.root.transactionSync(write);
    if (this.#drive !== undefined) flushFile(join(this.path, 'data.mdb'));
  }

  /** Copies a snapshot of the environment into an existing directory. Closing waits for the copy. */
  async copyTo(folder: string, signal?: AbortSignal): Promise<void> {
    if (this.#opened.failure !== undefined) throw this.#refusal();
    const copy = copyEnvironment(this.#opened, { from: this.path, to: folder, signal });
    this.#copies.add(copy);
    await copy.finally(() => this.#copies.delete(copy));
  }

  /** Whether the files may be replaced now: the environment is healthy, and no snapshot is being copied. */
  get isReplaceable(): boolean {
    return !this.#isClosed && this.#trouble === undefined && this.#copies.size === 0;
  }

  space(): Record<'pageBytes' | 'usedBytes' | 'unusedBytes' | 'diskFreeBytes', number> {
    const { end, pageBytes } = this.#opened;
    const usedBytes = this.#usedBytes();
    return { pageBytes, usedBytes, unusedBytes: end - usedBytes, diskFreeBytes: freeBytes(this.path) };
  }

  /** Returns the page statistics, which are measured at most once per commit. */
  pageUse(): Record<'pageBytes' | 'usedBytes' | 'spareBytes', number> {
    if (this.#isPageUseStale && this.#opened.failure === undefined && !this.#isClosed) {
      const spareBytes = Math.max(0, this.#freeBytesInFile());
      this.#pageUse = { pageBytes: this.#opened.pageBytes, usedBytes: this.#usedBytes(), spareBytes };
      this.#isPageUseStale = false;
    }
    // LMDB does not reuse the pages of a snapshot that is being read.
    return this.#copies.size > 0 ? { ...this.#pageUse, spareBytes: 0 } : this.#pageUse;
  }

  /**
   * Replaces this environment's files with those of the closed environment in `folder`. Resolves to false, without
   * replacing them, unless `isReplaceable`. The caller must not commit meanwhile.
   */
  async replaceWith(folder: string, signal: AbortSignal): Promise<boolean> {
    await this.#opened.idle();
    signal.throwIfAborted();
    if (!this.isReplaceable) return false;
    for (const name of FILES) copyPermissions(join(this.path, name), join(folder, name));
    this.#opened.retire();
    this.#isNameFlushed = false;
    this.#isPageUseStale = true;
    this.#room.forgetAllocation();
    try {
      for (const name of FILES) renamePatiently(join(folder, name), join(this.path, name));
    } finally {
      try {
        this.#reopen();
      } catch (cause) {
        this.#trouble = this.#beginRecovery(cause);
      }
    }
    await this.#flushName();
    return true;
  }

  #flushName(): Promise<void> {
    // Concurrent commits share one flush, and so keep their order.
    this.#flushingName ??= flushToDisk(this.path)
      .then(
        () => {
          this.#isNameFlushed = true;
        },
        (cause: unknown) => Promise.reject(diskError(cause, this.path)),
      )
      .finally(() => {
        this.#flushingName = undefined;
      });
    return this.#flushingName;
  }

  /**
   * Closes the environment. If it has had only synchronous commits, it is closed before this returns: after a failed
   * start its files are moved or removed at once, which Windows refuses while they are open.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#drive?.stop();
    if (this.#hasCommitted) await this.#drain();
    if (this.#opened.failure === undefined) await this.#opened.root.close();
    else this.#opened.close();
  }

  async #drain(): Promise<void> {
    this.#trouble?.attempts.stop();
    await Promise.allSettled(this.#commits);
    this.#trouble?.attempts.stop();
    await this.#trouble?.attempts.over;
    await this.#opened.idle();
  }

  /** Free pages, plus the space preallocated past the last page. */
  #freeBytesInFile(): number {
    const { blocks = 0 } = statSync(join(this.path, 'data.mdb'), { throwIfNoEntry: false }) ?? {};
    return blocks * BLOCK_BYTES - this.#usedBytes();
  }

  #usedBytes(): number {
    const tables = new Map(this.#tables.map((table) => [table.name, table]));
    return bytesInUse([...tables.values()]);
  }

  /** Reports the failure once, rather than for each rejected commit. */
  #refuseWith(refusal: MendlogError): MendlogError {
    this.#watch.refused(this.path, refusal, () => this.#trouble === undefined);
    return refusal;
  }

  #refusal(): MendlogError {
    if (this.#trouble !== undefined && !this.#isClosed) return this.#trouble.refusal;
    return new MendlogError('CLOSED', 'the store is closed');
  }

  /**
   * Rejects a failed commit: with the disk's error if a later commit overwrites it in time, and otherwise with
   * WRITE_TIMEOUT.
   */
  async #outcome({ attempts, refusal }: Trouble): Promise<void> {
    const isKnown = await endsWithin(systemRuntime, OUTCOME_TIMEOUT_MS, attempts.over);
    if (isKnown && !this.#isClosed) throw refusal;
    throw unknownOutcome(refusal);
  }

  #beginRecovery(cause: unknown): Trouble {
    this.#tryReopen();
    const refusal = this.#refuseWith(diskError(cause, this.path));
    return { refusal, attempts: new RetryLoop(() => this.#tryAgain()) };
  }

  /** Attempts a test commit after a failure. Resolves to true if the disk accepts it. */
  async #tryAgain(): Promise<boolean> {
    // Copies in progress still read from the failed environment.
    await Promise.allSettled(this.#copies);
    try {
      await this.#room.tryOut();
      this.#reopen();
      await this.#opened.write(this.#options.touch);
      if (this.#drive !== undefined) await this.#drive.flush();
      this.#trouble = undefined;
      return true;
    } catch (cause) {
      if (this.#trouble !== undefined) this.#trouble.refusal = this.#refuseWith(diskError(cause, this.path));
      this.#tryReopen();
      return false;
    }
  }

  /** Reopens a failed environment, so that reads can continue. If reopening fails, it is retried later. */
  #tryReopen(): void {
    try {
      this.#reopen();
    } catch {
      // The next write attempt reports why it cannot be opened.
    }
  }

  /** Reopens a failed environment unless it is being copied. No read can intervene. Throws on failure. */
  #reopen(): void {
    const failed = this.#opened;
    if (failed.failure === undefined) return;
    for (const table of this.#tables) table.openIn(undefined);
    if (this.#copies.size > 0) return;
    failed.close();
    const opened = failed.lastBefore === undefined ? this.#openNow() : this.#openAfter(failed.lastBefore);
    try {
      for (const table of this.#tables) table.openIn(opened.root);
    } catch (cause) {
      opened.close();
      for (const table of this.#tables) table.openIn(undefined);
      throw cause;
    }
    this.#opened = opened;
  }

  /**
   * Opens the environment at transaction `lastBefore`, undoing the failed transaction after it if that reached the
   * file.
   */
  #openAfter(lastBefore: number): OpenedEnvironment {
    for (let isUndone = false; ; isUndone = true) {
      const opened = this.#openNow();
      const more = opened.lastTransaction - lastBefore;
      if (more === 0) return opened;
      opened.close();
      if (more !== 1 || isUndone)
        throw new Error(`${this.path} changed unexpectedly after the disk failed; restart the node`);
      undoTransaction(this.path, lastBefore + 1);
    }
  }

  #openNow(): OpenedEnvironment {
    return new OpenedEnvironment(openLmdb(this.path));
  }
}
