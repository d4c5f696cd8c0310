/** The engine's database: tables of rows in bytewise key order, with atomic and durable commits. */

export interface StoredRow {
  readonly key: Buffer;
  readonly value: Buffer;
}

export interface RowChange {
  readonly table: string;
  readonly key: Buffer;
  /** Undefined deletes the row. */
  readonly value: Buffer | undefined;
}

/** How the database uses its file. A commit copies each page that it changes. */
export interface PageUse {
  readonly pageBytes: number;
  readonly usedBytes: number;
  /** The bytes that a commit can write before the file needs more disk space. */
  readonly spareBytes: number;
}

export interface DatabaseSpace extends Omit<PageUse, 'spareBytes'> {
  /** Free pages inside the file. */
  readonly unusedBytes: number;
  readonly diskFreeBytes: number;
}

export interface Database {
  /** Whether all rows were verified as intact when the database was opened. */
  readonly isVerified?: boolean | undefined;
  /** Whether keys were out of order when the database was opened. If so, a lookup may miss even an intact row. */
  readonly mayHideRows?: boolean | undefined;
  /** Returns a row's value, in a buffer that the next call may overwrite. */
  get(table: string, key: Buffer): Buffer | undefined;
  /**
   * Iterates over a table's keys, starting at `from`, inclusive. The caller must finish before it yields to the event
   * loop.
   */
  keys(table: string, from: Buffer, direction: 1 | -1): Iterable<Buffer>;
  /** All rows in stored order, including those that a corrupt key hides from lookups. */
  rows(table: string): Iterable<StoredRow>;
  /**
   * Applies the changes in order. After a rejection none is visible, but after WRITE_TIMEOUT a crash may revive them
   * until another commit succeeds.
   */
  commit(changes: readonly RowChange[]): Promise<void>;
  /** Commits synchronously: empties the tables in `cleared`, then applies the changes. */
  commitSync(changes: readonly RowChange[], cleared?: readonly string[]): void;
  /** Returns the page statistics as of the last commit. */
  pageUse(): PageUse;
  /**
   * Set while the database is being copied to a smaller file, which takes extra disk space. `cancel` aborts the copy,
   * and resolves once that space is free again.
   */
  readonly runningShrink?: { cancel(): Promise<void> } | undefined;
  /** Discards the file's free pages. Resolves once no trace is left of the rows that were deleted before the call. */
  dropFreePages?(): Promise<void>;
  close(): Promise<void>;
}

/** A database in one file, which a copy can replace. */
export interface DatabaseFile extends Database {
  /** Whether a copy may replace the file now: the database is healthy, and no backup is reading it. */
  readonly isReplaceable: boolean;
  rows(table: string, from?: Buffer): Iterable<StoredRow>;
  rowCount(table: string): number;
  space(): DatabaseSpace;
  /** Creates an empty database beside this one. */
  createCopy(): Promise<DatabaseFile>;
  /**
   * Replaces the file with the copy, which must be closed. Resolves to false, without replacing it, unless
   * `isReplaceable`. Until the next commit, a crash may leave either file in place.
   */
  replaceWithCopy(signal: AbortSignal): Promise<boolean>;
  removeCopy(): Promise<void>;
}
