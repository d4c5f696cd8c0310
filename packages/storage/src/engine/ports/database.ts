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
  /** What a commit can write before the file takes more of the disk. */
  readonly spareBytes: number;
}

export interface DatabaseSpace extends Omit<PageUse, 'spareBytes'> {
  /** Free pages inside the file. */
  readonly unusedBytes: number;
  readonly diskFreeBytes: number;
}

export interface Database {
  /** All rows were intact when it opened. */
  readonly isVerified?: boolean | undefined;
  /** Keys were out of order when it opened, so a lookup may miss even an intact row. */
  readonly mayHideRows?: boolean | undefined;
  /** The next call may overwrite the result. */
  get(table: string, key: Buffer): Buffer | undefined;
  /** Starts at `from`, inclusive. The iteration must end in the same turn of the event loop. */
  keys(table: string, from: Buffer, direction: 1 | -1): Iterable<Buffer>;
  /** All rows in stored order, including those that a corrupt key hides from lookups. */
  rows(table: string): Iterable<StoredRow>;
  /**
   * Applies the changes in order. After a rejection none is visible, but after WRITE_TIMEOUT a crash may revive them
   * until another commit succeeds.
   */
  commit(changes: readonly RowChange[]): Promise<void>;
  /** Empties the tables in `cleared` first. */
  commitSync(changes: readonly RowChange[], cleared?: readonly string[]): void;
  /** As of the last commit. */
  pageUse(): PageUse;
  /** Set while a shrink takes disk space. `cancel` resolves once that is free again. */
  readonly runningShrink?: { cancel(): Promise<void> } | undefined;
  /** Resolves once the file has nothing left of the rows that were deleted before the call. */
  dropFreePages?(): Promise<void>;
  close(): Promise<void>;
}

/** A database in one file, which a copy can replace. */
export interface DatabaseFile extends Database {
  /** Whether it is healthy, and no backup is reading it. */
  readonly isReplaceable: boolean;
  rows(table: string, from?: Buffer): Iterable<StoredRow>;
  rowCount(table: string): number;
  space(): DatabaseSpace;
  /** Creates an empty database beside this one. */
  createCopy(): Promise<DatabaseFile>;
  /** Takes over the closed copy, if it is replaceable, and resolves to whether it was. Until the next commit, a crash may leave either. */
  replaceWithCopy(signal: AbortSignal): Promise<boolean>;
  removeCopy(): Promise<void>;
}
