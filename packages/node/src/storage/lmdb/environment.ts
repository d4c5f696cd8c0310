/**
 * An LMDB environment that outlives errors of its disk. LMDB gives one up whose meta page it could not write, for reads too.
 *
 *   a commit fails --> the environment is opened again, at once: reads go on
 *                  --> something that is there is written once more, until the disk takes it --> commits go on
 *
 * Of a commit to the log that failed nothing is left (`undone`): LMDB goes back to the transaction before it, or is made to,
 * and the next one is written over its meta page. As long as that is not flushed a crash may bring it back, so that whoever waits for
 * longer is told that the outcome is unknown. What the index holds can be made again, and need not be flushed: there the
 * commit counts where it can be read afterwards (`kept`).
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import type { Timer } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { type Key, open, type RootDatabaseOptions } from 'lmdb';
import { DiskRoom, type Purpose } from '../disk-room.js';
import { Attempts } from './attempts.js';
import { DiskWatch } from './disk-watch.js';
import { undoTransaction } from './lmdb-file.js';
import { CommitFailure, OpenedEnvironment } from './opened-environment.js';
import { bytesInUse } from './pages-in-use.js';
import { diskError, unknownOutcome } from './store-error.js';
import { Table, type TableOptions } from './table.js';

interface EnvironmentOptions {
  readonly lmdb: RootDatabaseOptions;
  readonly afterFailure: 'undone' | 'kept';
  /** Told what the disk refuses. */
  readonly watch?: DiskWatch;
  /** Inside a commit: writes something that is there once more. */
  readonly touch: () => void;
  /** The disk may lose what can be read now: it did not flush it, and will not say so again. */
  readonly onDoubt?: () => void;
}

/** Of which stat(2) counts a file's room. */
const BLOCK_BYTES = 512;
/** How long whoever is concerned by a failure waits for its outcome. */
const ANSWER_MS = 1000;

/** From a commit that failed until the disk takes one again. */
interface Trouble {
  /** What commits are told meanwhile. */
  refusal: MendlogError;
  /** Whether the commit that failed can be read. */
  readonly isThere: boolean;
  /** To write again, until the disk takes it. */
  readonly attempts: Attempts;
}

export class Environment {
  readonly path: string;
  readonly #options: EnvironmentOptions;
  readonly #room: DiskRoom;
  readonly #watch: DiskWatch;
  readonly #tables: Pick<Table<unknown, string>, 'name' | 'openIn' | 'getStats'>[] = [];
  readonly #copies = new Set<Promise<void>>();
  readonly #commits = new Set<Promise<void>>();
  /** It may have failed, and not be open again yet. */
  #opened: OpenedEnvironment;
  #trouble: Trouble | undefined;
  #isClosed = false;
  /** The most that a commit brought for which there was no room. */
  #refusedBytes = 0;

  constructor(path: string, options: EnvironmentOptions) {
    this.path = path;
    this.#watch = options.watch ?? new DiskWatch();
    this.#options = options;
    this.#room = new DiskRoom(path, {
      // One that has failed tells nothing.
      end: () => (this.#opened.failure === undefined ? this.#opened.end : 0),
      room: () => (this.#opened.failure === undefined ? this.#roomInFile() : 0),
    });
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
   * All writes of `write` in one transaction. Records come with how many bytes they are, about; without that it is upkeep,
   * which may use the reserve. Resolves when that is done. Rejects with DISK_FULL, DISK_FAILED or CLOSED, and nothing is
   * written then; or with WRITE_TIMEOUT where it is not known whether anything is.
   */
  async commit(write: () => void, bytes?: number): Promise<void> {
    const commit = this.#commit(write, bytes);
    this.#commits.add(commit);
    await commit.finally(() => this.#commits.delete(commit));
  }

  async #commit(write: () => void, bytes?: number): Promise<void> {
    if (this.#trouble !== undefined) await isInTime(this.#trouble.attempts.next(), ANSWER_MS);
    if (this.#trouble !== undefined || this.#isClosed) throw this.#refusal();
    if (bytes === undefined) this.checkRoom(0, 'upkeep');
    else this.checkRoom(bytes);
    try {
      await this.#opened.write(write);
    } catch (cause) {
      if (!(cause instanceof CommitFailure)) throw cause;
      this.#trouble ??= this.#mend(cause);
      await this.#outcome(this.#trouble);
    }
  }

  /** The same of upkeep, done on return. Throws what LMDB says. */
  commitSync(write: () => void): void {
    this.checkRoom(0, 'upkeep');
    this.#opened.root.transactionSync(write);
  }

  /** Resolves when all that was committed is on the disk. */
  async flushed(): Promise<void> {
    const opened = this.#opened;
    await opened.root.flushed;
    if (opened.failure !== undefined) throw diskError(opened.failure, this.path);
  }

  /** Copies it as it is at one moment into a folder that is there; whoever closes it waits for that. */
  async copyTo(folder: string): Promise<void> {
    if (this.#opened.failure !== undefined) throw this.#refusal();
    const copy = this.#opened.root.backup(folder, false);
    this.#copies.add(copy);
    await copy.finally(() => this.#copies.delete(copy));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#trouble?.attempts.stop();
    await Promise.allSettled(this.#commits);
    this.#trouble?.attempts.stop();
    await this.#trouble?.attempts.over;
    // A transaction that ends is followed by a look whether LMDB has given up, which it allows nobody once it is closing.
    await this.#opened.idle();
    if (this.#opened.failure === undefined) await this.#opened.root.close();
    else this.#opened.close();
  }

  /** Whether upkeep is to be done in small steps, for want of room. */
  get isShort(): boolean {
    return this.#room.isShort;
  }

  /**
   * Where the disk is short: writes something that is there once more. LMDB uses pages again that the transaction before the
   * last one has freed, and not those of the last one.
   */
  async reuseFreed(): Promise<void> {
    if (this.isShort) await this.commit(this.#options.touch);
  }

  /** Throws DISK_FULL where there is no room for about so many bytes of records, or for upkeep beside them. */
  checkRoom(bytes: number, purpose: Purpose = 'records'): void {
    try {
      this.#room.check(bytes, purpose);
    } catch (cause) {
      this.#refusedBytes = Math.max(this.#refusedBytes, bytes);
      this.#watch.refused(this.path, diskError(cause, this.path), () => {
        const fits = this.#room.fits(this.#refusedBytes, 'records');
        if (fits) this.#refusedBytes = 0;
        return fits;
      });
      throw cause;
    }
  }

  /** Whether so many bytes of records can be promised a later commit: the disk works, and is not short. */
  takesLater(bytes: number): boolean {
    return this.#trouble === undefined && !this.#isClosed && this.#room.fitsWell(bytes);
  }

  /** As checkRoom(), for what comes in by and by: where it fits, nothing is left of an earlier refusal. */
  checkRoomForAll(bytes: number): void {
    this.checkRoom(bytes);
    this.#refusedBytes = 0;
  }

  /** Free pages, and what the file has ahead of its last one. */
  #roomInFile(): number {
    const { blocks } = statSync(join(this.path, 'data.mdb'));
    const tables = new Map(this.#tables.map((table) => [table.name, table]));
    return blocks * BLOCK_BYTES - bytesInUse([...tables.values()]);
  }

  /** What is refused meanwhile is told of once. */
  #refuseWith(refusal: MendlogError): MendlogError {
    this.#watch.refused(this.path, refusal, () => this.#trouble === undefined);
    return refusal;
  }

  #refusal(): MendlogError {
    if (this.#trouble !== undefined && !this.#isClosed) return this.#trouble.refusal;
    return new MendlogError('CLOSED', 'the store is closed');
  }

  /** What a commit that failed comes to. */
  async #outcome({ isThere, attempts, refusal }: Trouble): Promise<void> {
    if (isThere && this.#options.afterFailure === 'kept') return;
    const isKnown = this.#options.afterFailure === 'kept' || (await isInTime(attempts.over, ANSWER_MS));
    if (isKnown && !this.#isClosed) throw refusal;
    throw unknownOutcome(refusal);
  }

  #mend(cause: unknown): Trouble {
    const { lastBefore } = this.#opened;
    this.#openAgainWhereItCan();
    const isThere = this.#opened.failure === undefined && this.#opened.lastTransaction > lastBefore;
    if (isThere) this.#options.onDoubt?.();
    const refusal = this.#refuseWith(diskError(cause, this.path));
    return { refusal, isThere, attempts: new Attempts(() => this.#tryAgain()) };
  }

  /** Whether the disk takes a commit again. */
  async #tryAgain(): Promise<boolean> {
    // Who copies it reads what has failed still.
    await Promise.allSettled(this.#copies);
    try {
      await this.#room.tryOut();
      this.#openAgain();
      await this.#opened.write(this.#options.touch);
      this.#trouble = undefined;
      return true;
    } catch (cause) {
      if (this.#trouble !== undefined) this.#trouble.refusal = this.#refuseWith(diskError(cause, this.path));
      this.#openAgainWhereItCan();
      return false;
    }
  }

  /** Reads go on then; else it is tried again later. */
  #openAgainWhereItCan(): void {
    try {
      this.#openAgain();
    } catch {
      // Why it cannot be opened is what the next attempt to write says.
    }
  }

  /** Where it has failed and nobody copies it. Nobody reads in between. Throws where it cannot be opened. */
  #openAgain(): void {
    const failed = this.#opened;
    if (failed.failure === undefined) return;
    for (const table of this.#tables) table.openIn(undefined);
    if (this.#copies.size > 0) return;
    failed.close();
    const opened = this.#openAfter(failed.lastBefore);
    try {
      for (const table of this.#tables) table.openIn(opened.root);
    } catch (cause) {
      opened.close();
      for (const table of this.#tables) table.openIn(undefined);
      throw cause;
    }
    this.#opened = opened;
  }

  /** With this transaction as the last one, or, where a commit that failed may count, with one more. */
  #openAfter(lastBefore: number): OpenedEnvironment {
    for (let isUndone = false; ; isUndone = true) {
      const opened = this.#openNow();
      const more = opened.lastTransaction - lastBefore;
      if (more === 0 || (more === 1 && this.#options.afterFailure === 'kept')) return opened;
      opened.close();
      if (more !== 1 || isUndone)
        throw new Error(`${this.path} is not as it was before the disk failed: start the node again`);
      undoTransaction(this.path, lastBefore + 1);
    }
  }

  #openNow(): OpenedEnvironment {
    const { lmdb } = this.#options;
    const { overlappingSync = true } = lmdb;
    return new OpenedEnvironment(open({ path: this.path, ...lmdb }), { overlappingSync });
  }
}

/** Whether a promise resolves within so many milliseconds. */
async function isInTime(promise: Promise<unknown>, ms: number): Promise<boolean> {
  let timer: Timer | undefined;
  const late = new Promise<boolean>((resolve) => {
    timer = systemRuntime.setTimeout(() => resolve(false), ms);
  });
  const isThere = await Promise.race([promise.then(() => true), late]);
  systemRuntime.clearTimeout(timer);
  return isThere;
}
