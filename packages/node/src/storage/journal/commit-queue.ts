/**
 * Routes each log commit by the faster path: small entry-only commits to the journal, all others to LMDB. The
 * two are never written at once, so commits become durable in order. Waiting commits are grouped.
 */

import type { Environment } from '../lmdb/environment.js';
import { unknownOutcome } from '../lmdb/store-error.js';
import type { Journal } from './journal.js';
import type { NumberedEntry } from './journal-batch.js';

/** Describes a commit of records, as opposed to maintenance. */
export interface CommittedRecords {
  /** Approximate size. */
  readonly bytes: number;
  /** Set if the commit writes only these entries. Their bytes must stay valid until a checkpoint. */
  readonly onlyEntries: readonly NumberedEntry[] | undefined;
}

interface Waiting {
  /** Performs the commit's writes to LMDB. */
  readonly write: () => void;
  readonly records: CommittedRecords | undefined;
  readonly resolve: () => void;
  readonly reject: (cause: unknown) => void;
}

export class CommitQueue {
  readonly #env: Environment;
  readonly #journal: Journal;
  /** Commits waiting for the next flush. Callers bound how many they have in flight. */
  readonly #waiting: Waiting[] = [];
  #inLmdb = 0;
  #inJournal: Promise<void> | undefined;
  #bypasses = 0;

  constructor(env: Environment, journal: Journal) {
    this.#env = env;
    this.#journal = journal;
  }

  /** See Environment.commit(). */
  commit(write: () => void, records: CommittedRecords | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ write, records, resolve, reject });
      this.#next();
    });
  }

  /** Bypasses the journal until the returned function is called. Resolves after its last write ends. */
  async bypassJournal(): Promise<() => void> {
    this.#bypasses++;
    this.#next();
    await this.#inJournal;
    return () => {
      this.#bypasses--;
    };
  }

  /** Call after the last commit. Resolves once all waiting commits have been passed to LMDB. */
  async close(): Promise<void> {
    await this.bypassJournal();
    while (this.#inJournal !== undefined) await this.#inJournal;
  }

  #next(): void {
    if (this.#inJournal !== undefined || this.#waiting.length === 0) return;
    if (this.#journal.isInDoubt) {
      this.#holdOthers(this.#afterCheckpoint(this.#waiting.splice(0), (cause) => cause));
      return;
    }
    const entries = this.#entriesForJournal();
    if (entries === undefined) this.#toLmdb(this.#waiting.splice(0));
    else if (this.#inLmdb === 0) this.#holdOthers(this.#toJournal(this.#waiting.splice(0), entries));
  }

  #holdOthers(work: Promise<void>): void {
    this.#inJournal = work.then(() => {
      this.#inJournal = undefined;
      this.#next();
    });
  }

  /** The entries of all waiting commits, or undefined if they must go to LMDB. */
  #entriesForJournal(): NumberedEntry[] | undefined {
    if (this.#bypasses > 0) return undefined;
    const entries: NumberedEntry[] = [];
    let bytes = this.#journal.heldBytes;
    for (const { records } of this.#waiting) {
      if (records?.onlyEntries === undefined) return undefined;
      for (const entry of records.onlyEntries) entries.push(entry);
      bytes += records.bytes;
    }
    return this.#journal.takes(entries) && this.#env.takesLater(bytes) ? entries : undefined;
  }

  async #toJournal(commits: readonly Waiting[], entries: readonly NumberedEntry[]): Promise<void> {
    if (await this.#journal.write(entries)) for (const { resolve } of commits) resolve();
    else if (this.#journal.isInDoubt) await this.#afterCheckpoint(commits, unknownOutcome);
    else this.#toLmdb(commits);
  }

  /** A failed journal write must not reappear after a later commit, such as a fence. */
  async #afterCheckpoint(commits: readonly Waiting[], errorOf: (cause: unknown) => unknown): Promise<void> {
    try {
      await this.#journal.checkpoint();
      this.#toLmdb(commits);
    } catch (cause) {
      for (const { reject } of commits) reject(errorOf(cause));
    }
  }

  #toLmdb(commits: readonly Waiting[]): void {
    for (const { write, records, resolve, reject } of commits) {
      this.#inLmdb++;
      // Record commits must leave disk space for the entries held in the journal.
      const bytes = records && records.bytes + this.#journal.heldBytes;
      const writeWithEnd = () => {
        this.#journal.putEnd();
        write();
      };
      void this.#env
        .commit(writeWithEnd, bytes)
        .then(resolve, reject)
        .then(() => {
          this.#inLmdb--;
          this.#next();
        });
    }
  }
}
