/**
 * Takes each commit of the log to the disk by the faster way: a few entries and nothing else to the journal, all other commits
 * to LMDB. Never both at once, so commits become durable in the order in which they came. What waits goes together.
 */

import type { Environment } from '../lmdb/environment.js';
import { unknownOutcome } from '../lmdb/store-error.js';
import type { Journal } from './journal.js';
import type { NumberedEntry } from './journal-batch.js';

/** What a commit that is no upkeep brings. */
export interface CommittedRecords {
  /** About. */
  readonly bytes: number;
  /** Where these are all that it writes. Their bytes have to stay until a checkpoint. */
  readonly onlyEntries: readonly NumberedEntry[] | undefined;
}

interface Waiting {
  /** All its writes to LMDB. */
  readonly write: () => void;
  readonly records: CommittedRecords | undefined;
  readonly resolve: () => void;
  readonly reject: (cause: unknown) => void;
}

export class CommitQueue {
  readonly #env: Environment;
  readonly #journal: Journal;
  /** For one flush; callers bound how many they have under way. */
  readonly #waiting: Waiting[] = [];
  #inLmdb = 0;
  #inJournal: Promise<void> | undefined;
  #bypasses = 0;

  constructor(env: Environment, journal: Journal) {
    this.#env = env;
    this.#journal = journal;
  }

  /** As Environment.commit(). */
  commit(write: () => void, records: CommittedRecords | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ write, records, resolve, reject });
      this.#next();
    });
  }

  /** The journal is given nothing until the function is called to which this resolves. By then its last write has ended. */
  async bypassJournal(): Promise<() => void> {
    this.#bypasses++;
    this.#next();
    await this.#inJournal;
    return () => {
      this.#bypasses--;
    };
  }

  /** When no more commits come: resolves once LMDB has been given all that wait. */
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

  /** Those of all commits that wait; undefined where these go to LMDB. */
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

  /** A write of the journal that failed must not come back behind a later commit, such as a fence. */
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
      // Records leave room for what the journal holds.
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
